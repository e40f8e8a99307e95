package io.tidemark.sinks.azure;

import com.azure.core.exception.HttpResponseException;
import com.azure.core.http.HttpHeaderName;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.answer.UnprovenAnswer;
import io.tidemark.sinks.cloud.Http;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Says what an error of Azure means. Sources: "Common REST API error codes" and "Azure Blob Storage error codes". */
final class AzureFailure {
    private static final Pattern MESSAGE = Pattern.compile("<(?:Message|AuthenticationErrorDetail)>([^<\\n]*)");

    private AzureFailure() {}

    /** Returns the service's code for the error; empty if the answer did not come from the service, as that of a proxy. */
    static String code(Throwable error) {
        return error instanceof HttpResponseException answer && answer.getResponse() != null
                ? Objects.requireNonNullElse(
                        answer.getResponse().getHeaders().getValue(HttpHeaderName.fromString("x-ms-error-code")), "")
                : "";
    }

    static boolean isAbsence(Throwable error) {
        return code(error).equals("BlobNotFound");
    }

    /** @param what the request and its object */
    static StoreException of(String what, Throwable error) {
        if (error instanceof StoreException known) {
            return known;
        }
        if (error instanceof UnprovenAnswer unproven) {
            return unproven.failureOf(what);
        }
        if (!(error instanceof HttpResponseException answer) || answer.getResponse() == null) {
            return new StoreUnavailable(
                    what + ": the answer cannot be read: " + Http.printable(error.toString()), error);
        }
        int status = answer.getResponse().getStatusCode();
        Matcher message = MESSAGE.matcher(String.valueOf(answer.getMessage()));
        String said = what + ": "
                + Http.printable(status + " " + code(error) + (message.find() ? ": " + message.group(1) : ""));
        return switch (code(error)) {
            case "ContainerNotFound", "ContainerBeingDeleted", "InvalidResourceName", "ResourceNotFound" ->
                new StoreUnsuitable(
                        said
                                + "\nHINT: check azure.account and azure.container. If the container is new, create it first: az storage container create",
                        error);
            case "AuthenticationFailed", "InvalidAuthenticationInfo", "NoAuthenticationInformation" ->
                new AccessRefused(
                        said
                                + "\nHINT: does the key belong to this account, has the signature expired, and is this host's clock right?",
                        error);
            case "KeyBasedAuthenticationNotPermitted" ->
                new AccessRefused(said + "\nHINT: the account accepts no keys: use azure.identity", error);
            case "BlobImmutableDueToPolicy", "BlobImmutableDueToLegalHold", "SnapshotsPresent", "LeaseIdMissing" ->
                new AccessRefused(
                        said
                                + "\nHINT: an immutability policy, a legal hold, a snapshot or a lease protects the blob; it can be deleted after that has ended",
                        error);
            case "BlobArchived", "BlobBeingRehydrated" ->
                new StoreUnsuitable(
                        said
                                + "\nHINT: the blob is in the archive tier. Rehydrate it (az storage blob set-tier --tier Hot), which takes hours, and"
                                + " remove the lifecycle rule that has moved it",
                        error);
            case "InvalidRange" -> new DamagedObject(said + "; the object is shorter than expected", error);
            case "ServerBusy" -> StoreUnavailable.slowDown(said, error);
            // The bytes were damaged on their way, or another writer's commit has removed this writer's blocks.
            case "Md5Mismatch", "InvalidBlockList", "OperationTimedOut" -> new StoreUnavailable(said, error);
            default -> byStatus(status, said, error);
        };
    }

    private static StoreException byStatus(int status, String said, Throwable error) {
        return switch (status) {
            case 401, 403 ->
                new AccessRefused(
                        said
                                + "\nHINT: a key must belong to this account, a signature needs the permissions rcwdl, and an identity the role"
                                + " Storage Blob Data Contributor. The account's firewall must also admit this host",
                        error);
            case 416 ->
                code(error).isEmpty()
                        ? new StoreUnavailable(said, error)
                        : new DamagedObject(said + "; the object is shorter than expected", error);
            case 429, 503 -> StoreUnavailable.slowDown(said, error);
            case 408 -> new StoreUnavailable(said, error);
            default ->
                status >= 500 || status < 300
                        ? new StoreUnavailable(said, error)
                        : new StoreUnsuitable(
                                said
                                        + (code(error).isEmpty()
                                                ? "\nHINT: this answer is not from Azure Blob Storage: is azure.endpoint right?"
                                                : ""),
                                error);
        };
    }
}
