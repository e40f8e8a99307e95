package io.tidemark.pipeline.cli.kmip;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.tools.kmip.DecodedMessage;
import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints a message without a server and without a configuration. */
@Command(
        name = "decode",
        description =
                "Prints a KMIP message as a tree. The message can be hexadecimal (with or without 0x, colons and white space),"
                        + " base64, or the bytes themselves. Keys, passwords and encrypted data are shown as lengths. Exits with 4 if it"
                        + " is not valid TTLV, with the offset of the fault.",
        footer = {
            "tidemark kmip decode 42:00:0D:02:00:00:00:04:00:00:00:01:00:00:00:00",
            "tidemark kmip decode answer.bin",
            "xclip -o | tidemark kmip decode --json -"
        })
final class KmipDecodeCommand implements Verb {
    @Parameters(
            arity = "0..*",
            paramLabel = "HEX|FILE|-",
            description = "The message, a file with the message, or - for standard input (default: -).")
    List<String> message = List.of();

    @Option(
            names = "--reencode",
            description =
                    "Encode the tree again and print the bytes as hexadecimal, with the bytes of keys. Exits with 4 if they differ from the input.")
    boolean reencode;

    @Option(
            names = "--json",
            description = "KMIP's JSON encoding, as one object; with --reencode it is \"message\", beside \"hex\".")
    boolean json;

    /** Standard input. Tests replace it. */
    InputStream input = new FileInputStream(FileDescriptor.in);

    @Override
    public ExitCode run(CommandContext context) {
        DecodedMessage decoded = DecodedMessage.of(input(context.workingDirectory()));
        Output out = context.console().out();
        if (json) {
            out.println(
                    reencode
                            ? "{\"hex\":\"" + decoded.reencoded() + "\",\"message\":" + decoded.json() + "}"
                            : decoded.json());
        } else if (reencode) {
            out.println(decoded.reencoded());
        } else {
            out.verbatim().print(decoded.tree());
        }
        return ExitCode.DONE;
    }

    /** An existing file is used first, even if its name could be hexadecimal digits. */
    private byte[] input(Path directory) {
        String given = String.join(" ", message);
        if (given.isEmpty() || given.equals("-")) {
            return read("standard input", () -> input);
        }
        Path file = file(directory, given);
        if (file != null && Files.exists(file)) {
            return read(given, () -> Files.newInputStream(file));
        }
        if (!looksLikeAMessage(given)) {
            throw new UsageError("kmip decode: no file of that name, and neither hexadecimal nor base64 of a message");
        }
        return given.getBytes(StandardCharsets.UTF_8);
    }

    private static @Nullable Path file(Path directory, String name) {
        try {
            return directory.resolve(name);
        } catch (InvalidPathException e) {
            return null;
        }
    }

    /**
     * All tags begin with 42 or 54, so base64 of a message begins with Q or V. Without this check, many words would count as
     * base64.
     */
    private static boolean looksLikeAMessage(String given) {
        return given.matches("(?s)[0-9A-Fa-fxX:,\\s]+") || given.matches("(?s)[QV][0-9A-Za-z+/_=\\s-]{9,}");
    }

    private interface Opening {
        InputStream open() throws IOException;
    }

    /** Reads one byte more than allowed, which shows that the input is too long. */
    private static byte[] read(String what, Opening opening) {
        // A FileInputStream asks for its position, which a pipe does not have. A buffered stream does not ask.
        try (InputStream in = new BufferedInputStream(opening.open())) {
            return in.readNBytes(DecodedMessage.MOST_INPUT_BYTES + 1);
        } catch (IOException e) {
            throw new UsageError("kmip decode: " + what + " cannot be read: " + e.getMessage(), e);
        }
    }
}
