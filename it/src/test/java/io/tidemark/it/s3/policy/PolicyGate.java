package io.tidemark.it.s3.policy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.s3.Identity;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.it.s3.proxy.Gate;
import io.tidemark.it.s3.proxy.HttpHead;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives identities and policies to a server that knows only its owner. It checks a request's signature and policy, and signs
 * the request again as the owner. Like S3, it answers "access denied" for a missing key if the identity may not list the
 * bucket.
 */
final class PolicyGate implements Gate {
    private final Identity owner;
    private final Map<String, Guest> guests = new ConcurrentHashMap<>();

    private record Guest(Identity identity, Policy policy) {}

    PolicyGate(Identity owner) {
        this.owner = owner;
    }

    /** Makes an identity with this policy, or replaces its policy. */
    Identity register(String name, Policy policy) {
        Identity identity = new Identity("access-" + name, "secret-of-" + name);
        guests.put(identity.accessKey(), new Guest(identity, policy));
        return identity;
    }

    /** Does the same, and returns the options with which a command reaches the repository "far" as that identity, followed by more words. */
    String[] options(Cluster cluster, ChaosProxy proxy, String name, Policy policy, String... more) {
        Identity identity = register(name, policy);
        String set = "--set=repository.far.s3.";
        List<String> words = new ArrayList<>(List.of(
                set + "endpoint=" + proxy.endpoint(),
                set + "access-key=file:"
                        + cluster.newFile(name + ".id", identity.accessKey().getBytes(StandardCharsets.UTF_8)),
                set + "secret-key=file:"
                        + cluster.newFile(name + ".secret", identity.secretKey().getBytes(StandardCharsets.UTF_8))));
        words.addAll(List.of(more));
        return words.toArray(String[]::new);
    }

    @Override
    public Verdict on(HttpHead request) {
        Signature signature = Signature.of(request);
        if (signature == null) {
            return refused(request, "AccessDenied");
        }
        Guest guest = guests.get(signature.accessKey());
        if (guest == null) {
            return refused(request, "InvalidAccessKeyId");
        }
        if (!signature.isOf(request, guest.identity())) {
            return refused(request, "SignatureDoesNotMatch");
        }
        return RequestedAction.of(request).stream().allMatch(guest.policy()::allows)
                ? new Verdict(signature.anew(request, owner), null)
                : refused(request, "AccessDenied");
    }

    private static Verdict refused(HttpHead request, String code) {
        return new Verdict(request, new Refusal(403, code));
    }

    @Override
    public @Nullable Refusal onMissing(HttpHead request) {
        Signature signature = Signature.of(request);
        Guest guest = signature == null ? null : guests.get(signature.accessKey());
        return guest != null
                        && RequestedAction.isOfObject(request)
                        && !guest.policy().allows(RequestedAction.absence(request))
                ? new Refusal(403, "AccessDenied")
                : null;
    }
}
