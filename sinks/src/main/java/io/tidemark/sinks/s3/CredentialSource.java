package io.tidemark.sinks.s3;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.proxy.HttpProxy;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;
import software.amazon.awssdk.identity.spi.IdentityProvider;
import software.amazon.awssdk.identity.spi.ResolveIdentityRequest;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/** Gives credentials to the AWS client, and removes them from messages. Reading them may block. */
final class CredentialSource implements IdentityProvider<AwsCredentialsIdentity>, AutoCloseable {
    private static final String HIDDEN = "…";
    /** Parts of a secret that are shorter than this are not removed from messages, because they occur in ordinary words. */
    private static final int LEAST_PART = 6;
    /** Amazon's temporary access keys begin so. */
    private static final String TEMPORARY = "ASIA";

    /** One source in the chain's message: {@code ProfileCredentialsProvider(…): reason}, up to the next one. */
    private static final Pattern SOURCE = Pattern.compile(
            "(\\w+)CredentialsProvider\\(.*?\\): (.*?)(?=, \\w+CredentialsProvider\\(|\\]$)", Pattern.DOTALL);

    /** The instance's role is left out, because it fails on every host outside of EC2. */
    private static final Map<String, String> SOURCES = Map.of(
            "WebIdentityTokenFile", "web identity", "Profile", "the profile", "Container", "the container's role");

    private static final Pattern NOT_SET_UP =
            Pattern.compile("must be set|contained no credentials for profile 'default'|environment variables are set");

    private final Supplier<AwsCredentialsProvider> providers;
    private final @Nullable HttpProxy proxy;
    private volatile AwsCredentialsProvider provider;
    private final String description;
    private volatile @Nullable AwsCredentialsIdentity last;

    /** @param proxy for requests to STS; null for what the SDK does by itself */
    CredentialSource(S3Credentials credentials, @Nullable HttpProxy proxy) {
        this.proxy = proxy;
        if (credentials instanceof S3Credentials.Given given) {
            this.description = given.description();
            this.providers = () -> () -> {
                S3Credentials.KeyPair pair = read(given);
                return AwsBasicCredentials.create(pair.accessKeyId(), pair.secret());
            };
        } else {
            String profile = ((S3Credentials.DefaultChain) credentials).profile();
            this.description = profile == null ? "AWS's default chain" : "AWS's default chain, profile " + profile;
            if (proxy != null) {
                StsTransport.install();
            }
            this.providers = () ->
                    DefaultCredentialsProvider.builder().profileName(profile).build();
        }
        this.provider = providers.get();
    }

    private static S3Credentials.KeyPair read(S3Credentials.Given given) {
        try {
            return given.current().get();
        } catch (StoreException told) {
            throw told;
        } catch (RuntimeException e) {
            throw new AccessRefused("no credentials from " + given.description() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public Class<AwsCredentialsIdentity> identityType() {
        return AwsCredentialsIdentity.class;
    }

    /**
     * Returns a completed future. Reading the credentials may block here, because requests start on a thread that may block.
     */
    @Override
    public CompletableFuture<AwsCredentialsIdentity> resolveIdentity(ResolveIdentityRequest request) {
        try {
            return CompletableFuture.completedFuture(resolved());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private AwsCredentialsIdentity resolved() {
        AwsCredentialsIdentity found = StsTransport.through(proxy, provider::resolveCredentials);
        last = found;
        return found;
    }

    /**
     * Sends a request, and once more if the store has refused the credentials and there are fresh ones.
     *
     * @param once sends it and translates its errors, which it must signal on a thread that may block
     */
    <T> Mono<T> renewing(
            Supplier<CompletableFuture<T>> request, Function<Supplier<CompletableFuture<T>>, Mono<T>> once) {
        return Mono.defer(() -> {
            AtomicReference<@Nullable AwsCredentialsIdentity> used = new AtomicReference<>();
            return once.apply(() -> {
                        CompletableFuture<T> answer = request.get();
                        used.set(last);
                        return answer;
                    })
                    .onErrorResume(S3Failure::isAboutCredentials, refusal -> {
                        AwsCredentialsIdentity refused = used.get();
                        return refused != null && replace(refused) ? once.apply(request) : Mono.error(refusal);
                    });
        });
    }

    /** Fetches new credentials, because the store has refused these. Returns whether others were found. Blocks. */
    private boolean replace(AwsCredentialsIdentity refused) {
        synchronized (this) {
            // The SDK's providers cannot be told to forget. Of many requests that are refused at once, only the first
            // makes a new one.
            if (isSame(refused, last)) {
                close();
                provider = providers.get();
            }
            try {
                return !isSame(refused, resolved());
            } catch (RuntimeException noOthers) {
                // The caller reports the refusal of the store.
                return false;
            }
        }
    }

    private static boolean isSame(AwsCredentialsIdentity one, @Nullable AwsCredentialsIdentity other) {
        return other != null && parts(one).equals(parts(other));
    }

    /**
     * Returns where the credentials come from: {@code credentials from file:/etc/…}. It never contains the access key's id,
     * because users sometimes exchange id and secret by mistake.
     */
    String describe() {
        AwsCredentialsIdentity known = last;
        Optional<String> chosen =
                known == null ? Optional.empty() : known.providerName().filter(name -> !name.isBlank());
        return "credentials from " + description
                + chosen.map(name -> " (" + name + ")").orElse("");
    }

    /** Returns a text of the server without any part of the credentials that were sent to it. */
    String withoutSecrets(String text) {
        AwsCredentialsIdentity known = last;
        if (known == null) {
            return text;
        }
        String clean = text;
        for (String secret : parts(known)) {
            clean = clean.replace(secret, HIDDEN);
        }
        return clean;
    }

    /**
     * Returns the texts to remove: each value, and each of its parts between slashes, because servers cut a secret at its
     * slashes if it was sent as the id. The longest come first, so that no rest of a longer one remains.
     */
    private static List<String> parts(AwsCredentialsIdentity identity) {
        Set<String> parts = new HashSet<>();
        List<String> values = new ArrayList<>(List.of(identity.accessKeyId(), identity.secretAccessKey()));
        if (identity instanceof AwsSessionCredentialsIdentity session) {
            values.add(session.sessionToken());
        }
        for (String value : values) {
            parts.add(value);
            parts.add(URLEncoder.encode(value, StandardCharsets.UTF_8));
            for (String part : value.split("/", -1)) {
                if (part.length() >= LEAST_PART) {
                    parts.add(part);
                }
            }
        }
        parts.remove("");
        return parts.stream()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    /**
     * Returns why the sources failed that somebody has set up, as the end of a sentence; empty if there are none.
     *
     * @param failure the message of the default chain, which lists each of its sources with the reason
     */
    static String whyNone(String failure) {
        StringBuilder why = new StringBuilder();
        Matcher source = SOURCE.matcher(failure.substring(failure.indexOf(" : [") + 1));
        while (source.find()) {
            String name = SOURCES.get(source.group(1));
            if (name != null && !NOT_SET_UP.matcher(source.group(2)).find()) {
                why.append("; ")
                        .append(name)
                        .append(": ")
                        .append(SdkWords.of(source.group(2).replaceFirst("(?s)(\\R|: ProfileFile\\().*", "")));
            }
        }
        return why.toString();
    }

    /** Returns a hint for a key pair that the store does not know. */
    String whyPerhaps() {
        AwsCredentialsIdentity known = last;
        return known != null
                        && known.accessKeyId().startsWith(TEMPORARY)
                        && !(known instanceof AwsSessionCredentialsIdentity)
                ? "a key that begins with " + TEMPORARY + " is temporary and needs its session token, too: leave out"
                        + " s3.access-key and s3.secret-key, and name a profile, or set AWS_SESSION_TOKEN beside the other"
                        + " two variables"
                : "do the id and the secret belong to the same key, and are they the right way round?";
    }

    @Override
    public void close() {
        if (provider instanceof SdkAutoCloseable closeable) {
            closeable.close();
        }
    }
}
