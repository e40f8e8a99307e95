package io.tidemark.pipeline.cli.text;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.tidemark.pipeline.runtime.SuppressForbidden;
import io.tidemark.pipeline.runtime.report.Printable;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * Sets Logback up, which finds this class as a service. To read the same from XML and a pattern took longer than the start of Java.
 * Logs go to standard error, so that results on standard output stay clean.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
    /** The system property that the command sets. A program that uses the Java API keeps its own setup. */
    public static final String SWITCH = "tidemark.log.setup";

    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        if (!Boolean.getBoolean(SWITCH) || System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        Line stderr = new Line();
        stderr.setContext(logs);
        stderr.start();
        logs.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(stderr);
        logs.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        logs.getLogger("tidemark").setLevel(Level.toLevel(System.getProperty("tidemark.log.level", "INFO")));
        // Who waited for a connection that ended with the process is not there to be told.
        logs.getLogger("io.netty.util.concurrent.DefaultPromise.rejectedExecution")
                .setLevel(Level.OFF);
        // Azure's SDK logs each error before it passes it on, also that an object is absent.
        logs.getLogger("com.azure").setLevel(Level.OFF);
        logs.getLogger("com.microsoft.aad").setLevel(Level.OFF);
        // MINA SSHD logs each lost connection, which the store reports itself.
        logs.getLogger("org.apache.sshd").setLevel(Level.OFF);
        // On a host without a network card, Netty warns that it takes random bytes for the names of its channels.
        logs.getLogger("io.netty.util.internal.MacAddressUtil").setLevel(Level.OFF);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /**
     * Writes the time in the host's zone, the level, the message, the exception that a library may have added, and the fields as
     * {@code name=value}, but no stack trace. Logback's own appender for the console would make each command load fifteen more classes.
     */
    static final class Line extends AppenderBase<ILoggingEvent> {
        @Override
        @SuppressWarnings("SystemOut")
        @SuppressForbidden("this is where logs go to standard error")
        protected void append(ILoggingEvent event) {
            System.err.writeBytes(doLayout(event).getBytes(StandardCharsets.UTF_8));
            System.err.flush();
        }

        String doLayout(ILoggingEvent event) {
            StringJoiner fields = new StringJoiner(" ");
            if (event.getKeyValuePairs() != null) {
                event.getKeyValuePairs().forEach(field -> fields.add(field.key + "=" + field.value));
            }
            String level = event.getLevel().toString();
            return Time.FORM.format(event.getInstant()) + " " + level + " ".repeat(6 - level.length())
                    + event.getFormattedMessage() + exception(event) + " " + fields + "\n";
        }

        private static String exception(ILoggingEvent event) {
            StringJoiner causes = new StringJoiner("; caused by ", " (", ")").setEmptyValue("");
            for (IThrowableProxy one = event.getThrowableProxy(); one != null; one = one.getCause()) {
                causes.add(one.getClassName() + (one.getMessage() == null ? "" : ": " + one.getMessage()));
            }
            return Printable.of(causes.toString());
        }
    }

    /** Is loaded with the first line, which most commands never write. */
    private static final class Time {
        static final DateTimeFormatter FORM = DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
                .withZone(ZoneId.systemDefault());
    }
}
