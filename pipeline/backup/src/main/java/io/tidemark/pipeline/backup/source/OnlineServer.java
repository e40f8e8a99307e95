package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.backup.run.BackedUpCluster;
import io.tidemark.pipeline.backup.run.ClusterShape;
import io.tidemark.pipeline.backup.run.FileProgress.Pages;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.OpenPgTde;
import io.tidemark.pipeline.postgres.BaseBackupCommand.ServerVerification;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.PreloadedLibraries;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.SystemIdentification;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What a running server says of itself before its backup begins.
 *
 * @param where host and port, or socket, for messages
 * @param timeline the timeline that it writes or replays
 * @param position how far it has come on that timeline
 * @param started when the postmaster was started
 * @param settings settings that the role may see, by name
 * @param sourceFiles configuration files that settings come from, if the role may see them
 */
public record OnlineServer(
        String where,
        int postgres,
        SystemIdentifier system,
        BackupOrigin origin,
        TimelineId timeline,
        Lsn position,
        Instant started,
        Map<String, String> settings,
        List<String> sourceFiles) {
    private static final String ASKED =
            "'block_size','wal_block_size','segment_size','wal_segment_size','data_checksums','data_directory_mode',"
                    + "'data_directory','config_file','hba_file','ident_file','archive_mode','archive_command',"
                    + "'archive_library','full_page_writes','wal_level','shared_preload_libraries',"
                    + "'pg_tde.wal_encrypt','port','summarize_wal','wal_log_hints','"
                    + String.join("','", ServerConfiguration.CERTIFICATES) + "'";

    /** No file has them if they are on the command line, as in many containers. */
    private static final List<String> ENCRYPTING =
            List.of("default_table_access_method", "pg_tde.cipher", "pg_tde.enforce_encryption");

    private static final String STATE =
            "select pg_is_in_recovery() as standby, extract(epoch from pg_postmaster_start_time()) as started";

    public OnlineServer {
        settings = Map.copyOf(settings);
        sourceFiles = List.copyOf(sourceFiles);
    }

    /**
     * Asks the server.
     *
     * @param sql an ordinary connection
     * @param identified answer of the replication connection to the same server
     */
    static Mono<OnlineServer> ask(PostgresConnection sql, SystemIdentification identified) {
        return sql.query("select name, setting from pg_settings where name in (" + ASKED
                        + ") or source = 'command line' and name in ('" + String.join("','", ENCRYPTING) + "')")
                .zipWhen(settings -> sql.query(STATE))
                .flatMap(both -> sql.query(
                                "select distinct sourcefile from pg_settings where sourcefile is not null order by 1")
                        .map(files -> new OnlineServer(
                                sql.server().where(),
                                sql.server().majorVersion(),
                                new SystemIdentifier(identified.systemIdentifier()),
                                "t".equals(both.getT2().single().text("standby"))
                                        ? BackupOrigin.STANDBY
                                        : BackupOrigin.PRIMARY,
                                identified.timeline(),
                                identified.flushed(),
                                Objects.requireNonNull(both.getT2().single().epoch("started")),
                                asMap(both.getT1()),
                                files.rows().stream().map(row -> text(row, 0)).toList())));
    }

    public ClusterShape shape() {
        return new ClusterShape(
                number("block_size"),
                number("wal_block_size"),
                number("segment_size"),
                segmentSize(),
                required("data_checksums").equals("on") ? Pages.CHECKSUMMED : Pages.BARE);
    }

    /** Returns what decides which earlier backup this one may build on. */
    public BackedUpCluster currentCluster() {
        ClusterShape shape = shape();
        return new BackedUpCluster(
                system,
                timeline,
                position,
                shape.blockSize(),
                shape.relationSegmentBlocks(),
                shape.segmentSize(),
                shape.pages() == Pages.CHECKSUMMED ? 1 : 0);
    }

    public WalSegmentSize segmentSize() {
        return new WalSegmentSize(number("wal_segment_size"));
    }

    FileMode directoryMode() {
        return FileMode.parse(required("data_directory_mode"));
    }

    /** Returns the data directory's path on the server, if the role may see it. */
    public Optional<Path> dataDirectory() {
        return setting("data_directory").map(Path::of);
    }

    /**
     * Returns a tablespace's path in the data directory; null if it lies outside, or if the role may not see the data
     * directory.
     */
    @Nullable
    FilePath inside(String location) {
        Path directory = dataDirectory().orElse(null);
        Path place = Path.of(location);
        return directory != null && place.startsWith(directory) && !place.equals(directory)
                ? FilePath.relativeTo(directory, place)
                : null;
    }

    /** Returns the setting shared_preload_libraries; null if it is empty or the role may not see it. */
    @Nullable
    String libraries() {
        return setting("shared_preload_libraries")
                .filter(libraries -> !libraries.isBlank())
                .orElse(null);
    }

    /** Returns the settings for encryption that the server has got on its command line, as lines of a configuration file. */
    List<String> encrypting() {
        return ENCRYPTING.stream()
                .flatMap(name -> setting(name).map(value -> name + " = " + value).stream())
                .toList();
    }

    /** Whether the server has loaded pg_tde, as far as the role can see. */
    boolean hasTde() {
        return setting("pg_tde.wal_encrypt").isPresent() || loads("pg_tde") || hasFork();
    }

    /** Whether the role can see that the server has not loaded pg_tde. */
    boolean lacksTde() {
        return settings.containsKey("shared_preload_libraries") && !hasTde();
    }

    boolean hasFork() {
        return loads(OpenPgTde.NAME);
    }

    private boolean loads(String library) {
        return new PreloadedLibraries(setting("shared_preload_libraries").orElse("")).has(library);
    }

    /** Whether the server encrypts its WAL. Then it certainly has keys, and a copy without them is useless. */
    public boolean encryptsWal() {
        return isOn("pg_tde.wal_encrypt");
    }

    /**
     * Whether this server runs on a directory on this machine. The system identifier is not enough: another node of the cluster
     * has the same one but other keys, and the directory of a crashed primary looks as if its server were running. Blocks on
     * files.
     *
     * @param candidate the directory
     */
    public boolean isAt(Path candidate) {
        try {
            PgControl control = PgControl.read(candidate);
            DatabaseState expected =
                    origin == BackupOrigin.STANDBY ? DatabaseState.IN_ARCHIVE_RECOVERY : DatabaseState.IN_PRODUCTION;
            return control.systemIdentifier() == system.value()
                    && control.state() == expected
                    && RunningServer.isOn(candidate, started, number("port"));
        } catch (IOException | TidemarkException notHere) {
            return false;
        }
    }

    /**
     * Asks the server to verify checksums unless it has pg_tde. With pg_tde it would check encrypted pages, and now and then
     * fail a backup for no reason.
     */
    ServerVerification verification() {
        return hasTde() || shape().pages() == Pages.BARE ? ServerVerification.OFF : ServerVerification.ON;
    }

    /** Returns warnings about configuration files outside the data directory, as on Debian. No base backup contains them. */
    public List<String> notIncluded(FoundConfiguration found) {
        Path directory = dataDirectory().orElse(null);
        if (directory == null) {
            return found.warnings();
        }
        TreeSet<String> outside = new TreeSet<>(sourceFiles);
        for (String name : List.of("config_file", "hba_file", "ident_file", "hosts_file")) {
            setting(name).ifPresent(outside::add);
        }
        List<String> lines = new ArrayList<>(found.warnings());
        for (String file : outside) {
            if (!Path.of(file).startsWith(directory) && !found.knows(Path.of(file))) {
                lines.add(file + " is outside the data directory and is not included");
            }
        }
        return lines;
    }

    /** Returns why this server's WAL is never archived; empty if it may be. The WAL of a standby is archived by its primary. */
    public Optional<String> neverArchives() {
        if (origin == BackupOrigin.PRIMARY && required("archive_mode").equals("off")) {
            return Optional.of("archive_mode is off");
        }
        return Optional.empty();
    }

    boolean isOn(String name) {
        return setting(name).filter("on"::equals).isPresent();
    }

    private Optional<String> setting(String name) {
        return Optional.ofNullable(settings.get(name)).filter(value -> !value.isEmpty());
    }

    private String required(String name) {
        return setting(name)
                .orElseThrow(() -> new PostgresFailed(
                        where + " does not say what " + name + " is",
                        "let the role read settings: grant pg_read_all_settings to its name"));
    }

    private int number(String name) {
        try {
            return Integer.parseInt(required(name));
        } catch (NumberFormatException e) {
            throw new PostgresFailed(where + " says " + name + " '" + required(name) + "', which is not a number", e);
        }
    }

    private static String text(QueryResult.Row row, int column) {
        String text = row.text(column);
        return text == null ? "" : text;
    }

    private static Map<String, String> asMap(QueryResult rows) {
        Map<String, String> all = new HashMap<>();
        rows.rows().forEach(row -> all.put(text(row, 0), text(row, 1)));
        return all;
    }
}
