package io.tidemark.pipeline.keys.kmip;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.TlsRefused;
import io.tidemark.kmip.KmipException.TlsRefused.Whose;
import io.tidemark.kmip.message.ResultReason;
import io.tidemark.kmip.message.ResultReason.Meaning;
import io.tidemark.kmip.ttlv.MalformedMessage;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.hint.ShownCommand;
import java.util.regex.Pattern;

/** Says what a failure of the KMIP client means for somebody who needs a key. */
public final class KmipFailure {
    private static final int OBJECT_ALREADY_EXISTS = 0x18;
    private static final int NON_UNIQUE_NAME = 0x35;
    private static final Pattern TAKEN = Pattern.compile(
            "already (exists?|in use|taken)|duplicate|not unique|non.?unique|must be unique", Pattern.CASE_INSENSITIVE);

    private KmipFailure() {}

    /** Returns the client's failure as {@code KeysFailed}, with the same message. */
    static KeysFailed keysFailed(KmipException failure, String hint) {
        return new KeysFailed(reason(failure), String.valueOf(failure.getMessage()), hint, failure);
    }

    /** Returns the client's hint. If the server shares no cipher suite with us, the hint names the setting for them. */
    static String hint(KmipException failure, KmipServerSettings settings) {
        if (!(failure instanceof TlsRefused refused) || refused.check() != TlsRefused.Check.NOTHING_IN_COMMON) {
            return failure.hint();
        }
        String setting =
                settings.ofPgTde() ? KeySettings.TDE_KMIP_CIPHER.key("0") : KmipKind.CIPHER.key(settings.name(), "0");
        return settings.ciphers().isEmpty()
                ? "if the server is PyKMIP with an RSA certificate, give it an EC certificate. For another server, name a cipher"
                        + " suite that it has: --set " + setting
                        + "=NAME; `tidemark setup` writes that option into the configuration"
                : failure.hint() + "; the setting is " + setting;
    }

    /** Returns the failure for an answer that could be read but contradicts itself. */
    static KeysFailed keysFailed(MalformedMessage failure) {
        return new KeysFailed("the server's answer is invalid: " + failure.getMessage(), failure);
    }

    /**
     * Returns the failure with a hint how to find out whether the server has carried out the request, if that is not known.
     *
     * @param look the command that shows it
     */
    public static KeysFailed inDoubt(KeysFailed failure, ShownCommand look) {
        return failure.getCause() instanceof KmipException cause && cause.isInDoubt()
                ? new KeysFailed(
                        failure.reason(),
                        String.valueOf(failure.getMessage()),
                        look + " shows its state; run that before you try again",
                        failure)
                : failure;
    }

    public static Reason reason(KmipException failure) {
        return switch (failure.kind()) {
            case KEY_NOT_FOUND -> ResultReason.hasMeaning(failure, Meaning.KEY_DESTROYED) ? Reason.LOST : Reason.ABSENT;
            case NOT_PERMITTED -> Reason.DENIED;
            case WRONG_LIFECYCLE_STATE -> Reason.STATE;
            case UNREACHABLE, TIMED_OUT -> Reason.UNREACHABLE;
            case TLS_REFUSED -> ofTls((TlsRefused) failure);
            case SERVER_REFUSED, PROTOCOL_VIOLATION, FILES_UNUSABLE -> Reason.UNUSABLE;
        };
    }

    /**
     * Returns whether the server refused to create a key because the name exists. The specification demands this, with the
     * reason Invalid Field before KMIP 2.0 and with a reason of its own since then. So the text of the message is read too.
     */
    public static boolean isNameTaken(KmipException failure) {
        int reason = failure.resultReason().orElse(-1);
        return reason == OBJECT_ALREADY_EXISTS
                || reason == NON_UNIQUE_NAME
                || reason >= 0
                        && TAKEN.matcher(String.valueOf(failure.getMessage())).find();
    }

    /**
     * Returns which side refused the other's certificate. If that is only suspected, the server may just have been stopping.
     */
    private static Reason ofTls(TlsRefused refused) {
        if (refused.isTransient()) {
            return Reason.UNREACHABLE;
        }
        return refused.check().whose() == Whose.OURS ? Reason.DENIED : Reason.UNTRUSTED;
    }
}
