package io.tidemark.pipeline.base.failure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.MalformedInputException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Messages must tell people what went wrong without the names of Java's classes. */
final class SystemWordsTest {
    @TempDir
    Path directory;

    private static IOException of(Callable<?> refused) {
        return catchThrowableOfType(IOException.class, refused::call);
    }

    /** Errors as the operating system really reports them for files. */
    private List<IOException> ofFiles() throws IOException {
        Path file = Files.writeString(directory.resolve("a file"), "x");
        Path full = Files.createDirectories(directory.resolve("full/inner")).getParent();
        Path latin = Files.write(directory.resolve("latin"), new byte[] {(byte) 0xFC});
        Path circle = Files.createSymbolicLink(directory.resolve("circle"), directory.resolve("circle"));
        return List.of(
                of(() -> Files.readString(directory.resolve("nowhere"))),
                of(() -> Files.readString(directory)),
                of(() -> Files.readString(latin)),
                of(() -> Files.readString(circle)),
                of(() -> Files.createDirectory(full)),
                of(() -> {
                    Files.delete(full);
                    return full;
                }),
                of(() -> {
                    try (Stream<Path> entries = Files.list(file)) {
                        return entries.count();
                    }
                }),
                of(() -> Files.createFile(file.resolve("below"))),
                of(() -> new FileInputStream(directory.resolve("nowhere").toFile())),
                new AccessDeniedException("/etc/shadow"),
                new FileSystemLoopException("/a/circle"),
                new FileSystemException("/full", null, "No space left on device"));
    }

    private static Stream<Throwable> ofTheNetwork() {
        return Stream.of(
                new ConnectException("Connection refused"),
                new ConnectException("finishConnect(..) failed with error(-111): Connection refused: /127.0.0.1:5432"),
                new ConnectException("connection timed out after 10000 ms: db1/192.0.2.1:5432"),
                new NoRouteToHostException("No route to host"),
                new UnknownHostException("db1.invalid"),
                new UnknownHostException("db1.invalid: Name or service not known"),
                new SocketException("Connection reset"),
                new SocketTimeoutException("Read timed out"),
                new ClosedChannelException(),
                new TimeoutException("Did not observe any item or terminal signal within 1000ms"),
                new EOFException(),
                new MalformedInputException(1),
                new SSLHandshakeException(
                        "PKIX path building failed:"
                                + " sun.security.provider.certpath.SunCertPathBuilderException: unable to find valid certification path"),
                new UncheckedIOException(new AccessDeniedException("/etc/shadow")),
                new UncheckedIOException("closing /x", new IOException("Input/output error")));
    }

    private static void assertPlain(String text) {
        assertThat(text)
                .doesNotContain("Exception", "java.", "javax.", "sun.", "(..)", "null")
                .doesNotEndWith(": ")
                .isNotBlank();
    }

    private static void assertWorded(Throwable failure) {
        assertPlain(SystemWords.of(failure));
        // The three ways in which the product puts such a message together.
        assertPlain(new StoreFailed("cannot read /x: " + failure, failure).getMessage());
        assertPlain(new UsageError("cannot read /x: " + failure.getMessage(), failure).getMessage());
        assertPlain(new PostgresFailed("no connection: " + failure, new RuntimeException(failure)).getMessage());
    }

    @Test
    void errorsOfFiles_areReportedWithoutNamesOfJavaClasses() throws IOException {
        ofFiles().forEach(SystemWordsTest::assertWorded);
    }

    @ParameterizedTest
    @MethodSource("ofTheNetwork")
    void errorsOfTheNetwork_areReportedWithoutNamesOfJavaClasses(Throwable failure) {
        assertWorded(failure);
    }

    @Test
    void file_isNamedOnceInAMessage() {
        IOException gone = of(() -> Files.readString(Path.of("/nowhere/tidemark.yaml")));

        assertThat(new StoreFailed("cannot read /nowhere/tidemark.yaml: " + gone, gone))
                .hasMessage("cannot read /nowhere/tidemark.yaml: no such file or directory");
        assertThat(new StoreFailed("the configuration cannot be read: " + gone, gone))
                .hasMessage("the configuration cannot be read: /nowhere/tidemark.yaml: no such file or directory");
        assertThat(new RefusedForSafety("cannot restore to 'data': " + gone.getMessage(), gone))
                .hasMessage("cannot restore to 'data': /nowhere/tidemark.yaml: no such file or directory");
    }

    @Test
    void refusedConnection_isReportedInTheUsualWords() {
        ConnectException refused = new ConnectException(
                "finishConnect(..) failed with error(-111): Connection refused: localhost/127.0.0.1:5432");

        assertThat(SystemWords.of(refused)).isEqualTo("connection refused");
        assertThat(new PostgresFailed("no connection to db1:5432: " + refused.getMessage(), refused))
                .hasMessage("no connection to db1:5432: connection refused");
    }

    @Test
    void messageOfTidemarkItself_isNotChanged() {
        String ours = "backup 20261127T020000Z-3f0c9a needs /a/b: 3 segments (Exception to the rule: none)";

        assertThat(new IntegrityFailed(ours, new IllegalStateException("no"))).hasMessage(ours);
    }
}
