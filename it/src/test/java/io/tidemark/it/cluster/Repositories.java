package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.tidemark.crypto.keyset.RecoveryPrivateKey;
import io.tidemark.pipeline.keys.FileIdentity;
import io.tidemark.pipeline.keys.Identity;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.NoMemory;
import io.tidemark.pipeline.keys.RecoveryIdentity;
import io.tidemark.pipeline.keys.RepositoryKeyring;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Abandoned;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLineWriter;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestWriter;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.local.LocalDirectoryStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Opens a cluster's repository with the classes of the product, but without running a command. */
public final class Repositories {
    private Repositories() {}

    /** What to do with the opened repository. */
    public interface Work {
        void on(LocalDirectoryStore store, SealedObjects objects);
    }

    /** Reads every object in the cluster's repository {@code local} to its last byte, and returns their facts by name. */
    public static TreeMap<String, Facts> everyObjectOpens(Cluster cluster) throws IOException {
        TreeMap<String, Facts> opened = new TreeMap<>();
        opened(cluster, (store, objects) -> {
            for (StoredObject object : known(store.list("").collectList())) {
                ObjectName name = object.name();
                if (isSealed(name)) {
                    opened.put(name.value(), known(objects.verified(name)));
                }
            }
        });
        assertThat(opened).isNotEmpty();
        return opened;
    }

    /**
     * Declares a running backup abandoned. {@code expire} does the same before it deletes such a backup: it writes the manifest
     * itself.
     */
    public static void abandon(Cluster cluster, String label) throws IOException {
        opened(cluster, (store, objects) -> {
            SystemIdentifier system = new SystemIdentifier(Long.parseUnsignedLong(known(store.list("")
                            .map(object -> object.name().value())
                            .filter(name -> name.contains("/backup/"))
                            .next())
                    .split("/")[0]));
            ManifestWriter writer = new ManifestWriter();
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            text.writeBytes(writer.line(new Abandoned(new BackupLabel(label), new Node("other"))));
            text.writeBytes(ManifestLineWriter.write(writer.footer()));
            PutReceipt receipt = known(objects.put(
                    ObjectNames.manifest(system, new BackupLabel(label)),
                    SealedBody.ofBytes(
                            ByteBuffer.wrap(text.toByteArray()),
                            digest -> Facts.of("manifest", digest, Instant.now(), "other")
                                    .with("backup", "abandoned"),
                            new Compress(3, Schedulers.parallel()))));
            assertThat(receipt).isInstanceOf(PutReceipt.Stored.class);
        });
    }

    /** Writes each manifest again as the versions did that saved no settings. */
    public static void removeSavedSettings(Cluster cluster, String repository) throws IOException {
        opened(cluster, repository, (store, objects) -> {
            for (ObjectName name : known(objects.names("")
                    .filter(one -> one.value().contains("/manifest"))
                    .collectList())) {
                JsonObject facts = known(objects.facts(name)).json().deepCopy();
                assertThat(facts.remove("settings")).isNotNull();
                ByteBuffer manifest = known(objects.smallFile(name, 1 << 24, any -> {}));
                store.delete(name).block();
                known(objects.put(
                        name,
                        SealedBody.ofBytes(
                                manifest, same -> Facts.parse(name.value(), facts.toString()), objects.compress(3))));
            }
        });
    }

    /**
     * Writes a manifest again as version 1.3.0 did, which did not compare a backup with its cluster.
     *
     * @param lost paths that the backup loses, with everything below them
     */
    public static void asOfVersion13(Cluster cluster, String label, String... lost) throws IOException {
        List<FilePath> paths = Stream.of(lost).map(FilePath::of).toList();
        opened(cluster, (store, objects) -> {
            ObjectName name = known(objects.names("")
                    .filter(one -> one.value().endsWith(label + "/manifest"))
                    .next());
            Facts facts = known(objects.facts(name)).without("wholeCluster").without("frames");
            ManifestWriter writer = new ManifestWriter();
            ByteArrayOutputStream text = new ByteArrayOutputStream();
            known(ManifestReader.lines(objects.file(name), label).collectList()).stream()
                    .filter(line -> !(line instanceof ManifestLine.Footer)
                            && paths.stream().noneMatch(path -> isAtOrBelow(line, path)))
                    .forEach(line -> text.writeBytes(writer.line(line)));
            text.writeBytes(ManifestLineWriter.write(writer.footer()));
            store.delete(name).block();
            known(objects.put(
                    name,
                    SealedBody.ofBytes(ByteBuffer.wrap(text.toByteArray()), facts::describing, objects.compress(3))));
        });
        try (Stream<Path> all = Files.walk(cluster.repository("local"))) {
            all.forEach(cluster.programs().account()::give);
        }
    }

    private static boolean isAtOrBelow(ManifestLine line, FilePath path) {
        FilePath own = line instanceof ManifestLine.Entry entry
                ? entry.path()
                : line instanceof ManifestLine.Tablespace tablespace ? tablespace.link() : null;
        return own != null && (own.equals(path) || own.isBelow(path));
    }

    /** Opens the cluster's repository {@code local} and does the work. */
    public static void opened(Cluster cluster, Work work) throws IOException {
        opened(cluster, "local", work);
    }

    /** Opens a repository of the cluster that is in a directory, and does the work. */
    public static void opened(Cluster cluster, String repository, Work work) throws IOException {
        Path root = cluster.repository(repository).resolve("prod");
        LocalDirectoryStore store = LocalDirectoryStore.open(root, Schedulers.boundedElastic(), new SecureRandom());
        RepositoryMarker marker =
                RepositoryMarker.parse(ByteBuffer.wrap(Files.readAllBytes(root.resolve("tidemark.json"))));
        KeysetAccess access = new KeysetAccess(
                List.of(identityOf(cluster)), RootExpectation.anything(), NoMemory.ofGenerations(), warning -> {});
        try (RepositoryKeyring keys = known(RepositoryKeyring.open(access, store, marker))) {
            work.on(store, new SealedObjects(store, marker.cluster(), keys, Schedulers.parallel()));
        }
    }

    /** Returns the cluster's key file, or its recovery key if the key file was lost with the host. */
    private static Identity identityOf(Cluster cluster) throws IOException {
        Path keyFile = cluster.directory().resolve("box.key");
        if (Files.exists(keyFile)) {
            return new FileIdentity(new FileKeyProvider(
                    "box",
                    keyFile,
                    Schedulers.boundedElastic(),
                    cluster.directory().resolve("log")));
        }
        String pem = Files.readString(cluster.directory().resolve("safe/recovery.key"));
        return new RecoveryIdentity(Mono.fromSupplier(() -> RecoveryPrivateKey.parsePem(pem, null)));
    }

    /** Returns whether the keyset encrypts this object. Fails for a name that Tidemark never writes. */
    public static boolean isSealed(ObjectName name) {
        if (name.value().startsWith(ObjectNames.SPARES)) {
            return name.value().startsWith(ObjectNames.SPARES + "backup/");
        }
        assertThat(ObjectNames.parse(name))
                .as("a name that Tidemark writes: " + name)
                .isPresent();
        return !name.equals(ObjectNames.MARKER) && !name.value().startsWith(ObjectNames.KEYS);
    }

    /** Returns the value; fails if there is none. */
    private static <T> T known(Mono<T> source) {
        T value = source.block();
        if (value == null) {
            throw new AssertionError("nothing came");
        }
        return value;
    }
}
