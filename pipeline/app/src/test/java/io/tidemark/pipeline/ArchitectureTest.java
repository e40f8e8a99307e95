package io.tidemark.pipeline;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.wal.rmgr.XactData;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.restore.Restore;
import io.tidemark.pipeline.restore.RestoreSources;
import io.tidemark.pipeline.restore.plan.Planner;
import io.tidemark.pipeline.restore.run.Execution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The folder tree is the architecture: who may know whom, module by module and inside the pipeline (docs/ARCHITECTURE.md). */
@Tag("slow")
final class ArchitectureTest {
    static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.tidemark");

    /** The arrows between the modules of the pipeline. A module may also use all that lie further down its arrows. */
    private static final Map<String, List<String>> ARROWS = Map.ofEntries(
            Map.entry("plugin", List.of("daemon", "instant")),
            Map.entry("daemon", List.of("check", "rescue", "backup")),
            Map.entry("setup", List.of("check", "restore")),
            Map.entry("rescue", List.of("server")),
            Map.entry("server", List.of("restore")),
            Map.entry("instant", List.of("restore")),
            Map.entry("check", List.of("maintenance")),
            Map.entry("backup", List.of("maintenance")),
            Map.entry("restore", List.of("maintenance")),
            Map.entry("maintenance", List.of("archive", "search")),
            Map.entry("archive", List.of("runtime")),
            Map.entry("search", List.of("runtime")),
            Map.entry("runtime", List.of("keys")),
            Map.entry("tools", List.of("keys")),
            Map.entry("demo", List.of("base")),
            Map.entry("keys", List.of("repository")),
            Map.entry("repository", List.of("postgres")),
            Map.entry("postgres", List.of("base")),
            Map.entry("base", List.of()));

    /** The packages inside a module. Each may use those to its right, and none to its left. */
    private static final String[][] LAYERS = {
        {"cli", "api", "workflow", "version"},
        {"repository.filling", "repository.json", "repository.catalog", "repository.stage"},
        {"base.config", "base.control", "base.failure"},
        {"base.event", "base.hint", "base.host"},
    };

    private static final String[] PURE = {
        "io.tidemark.crypto..",
        "io.tidemark.pipeline.postgres.wal..",
        "io.tidemark.kmip.ttlv..",
        "io.tidemark.kmip.message..",
    };

    @Test
    void classes_ofEveryModule_areSeenByTheseTests() {
        for (String module : new String[] {"kmip", "crypto", "sinks", "pipeline"}) {
            assertThat(ALL.stream().filter(c -> c.getPackageName().startsWith("io.tidemark." + module)))
                    .as("classes of " + module)
                    .isNotEmpty();
        }
    }

    @Test
    void modules_belowThePipeline_knowNoOtherModuleOfOurs() {
        for (String module : new String[] {"kmip", "crypto", "sinks"}) {
            noClasses()
                    .that()
                    .resideInAPackage("io.tidemark." + module + "..")
                    .should()
                    .dependOnClassesThat(resideInAPackage("io.tidemark..")
                            .and(DescribedPredicate.not(resideInAPackage("io.tidemark." + module + ".."))))
                    .because("each module is useful and testable alone")
                    .check(ALL);
        }
    }

    @Test
    void modules_ofThePipeline_useOnlyWhatLiesDownTheirArrows() {
        for (String module : ARROWS.keySet()) {
            noClasses()
                    .that()
                    .resideInAPackage(tree(module))
                    .should()
                    .dependOnClassesThat(resideInAPackage("io.tidemark.pipeline..")
                            .and(resideOutsideOfPackages(
                                    downFrom(module).map(ArchitectureTest::tree).toArray(String[]::new))))
                    .check(ALL);
        }
    }

    private static Stream<String> downFrom(String module) {
        return Stream.concat(Stream.of(module), ARROWS.get(module).stream().flatMap(ArchitectureTest::downFrom));
    }

    private static String tree(String name) {
        return "io.tidemark.pipeline." + name + "..";
    }

    @Test
    void everyModule_hasTheNameOfItsTopPackage() throws IOException {
        try (Stream<Path> listed = Files.list(Path.of(System.getProperty("tidemark.root"), "pipeline"))) {
            List<Path> modules = listed.filter(one -> Files.exists(one.resolve("pom.xml")) && !one.endsWith("app"))
                    .toList();

            assertThat(modules).map(one -> one.getFileName().toString()).hasSameElementsAs(ARROWS.keySet());
            for (Path module : modules) {
                for (String sources : List.of("src/main/java", "src/test/java")) {
                    assertThat(module.resolve(sources + "/io/tidemark/pipeline")
                                    .toFile()
                                    .list())
                            .as("a test lies in the module of its code")
                            .containsExactly(module.getFileName().toString());
                    assertThat(module.resolveSibling(
                                    "app/" + sources + "/io/tidemark/pipeline/" + module.getFileName()))
                            .doesNotExist();
                }
            }
        }
    }

    @Test
    void layers_insideAModule_useOnlyWhatLiesToTheirRight() {
        for (String[] layers : LAYERS) {
            for (int lower = 0; lower < layers.length; lower++) {
                for (int upper = 0; upper < lower; upper++) {
                    forbid(layers[lower], tree(layers[upper]));
                }
                forbid(layers[lower], "io.tidemark.pipeline");
            }
        }
    }

    private static void forbid(String user, String used) {
        noClasses()
                .that()
                .resideInAPackage(tree(user))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(used)
                .check(ALL);
    }

    @Test
    void packages_haveNoCycles_atAnyDepth() {
        slices().matching("io.tidemark.(**)").should().beFreeOfCycles().check(ALL);
        // A package must not form a cycle with another one through the packages below them either.
        for (String module : new String[] {"kmip", "crypto", "sinks", "pipeline"}) {
            slices().matching("io.tidemark." + module + ".(*)..")
                    .should()
                    .beFreeOfCycles()
                    .check(ALL);
        }
    }

    @Test
    void purePackages_useNoReactorNoFilesNoThreadsNoLoggers() {
        noClasses()
                .that()
                .resideInAnyPackage(PURE)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "reactor..",
                        "java.net..",
                        "java.nio.file..",
                        "java.nio.channels..",
                        "java.util.concurrent..",
                        "org.slf4j..",
                        "io.tidemark.sinks..")
                .because("formats, ciphers and decisions are plain code that is tested without threads")
                .check(ALL);
        noClasses()
                .that()
                .resideInAPackage("io.tidemark.crypto..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(ALL);
    }

    @Test
    void commitsAndAborts_areRecognisedByOneClass() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.tidemark.pipeline.postgres.wal.rmgr")
                .and()
                .doNotHaveSimpleName("WalRecordText")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(XactData.Commit.class, XactData.Abort.class)
                .because("EndRecord also knows those whose main data cannot be read; wal dump only prints that data")
                .check(ALL);
    }

    @Test
    void exitCodes_areReadByTheCommandLineAlone() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.tidemark.pipeline.cli..", "io.tidemark.pipeline")
                .should()
                .dependOnClassesThat()
                .haveSimpleName("ExitCode")
                .check(ALL);
    }

    @Test
    void consoleAndOptions_areUsedByTheCommandLineAlone() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.tidemark.pipeline.cli..", "io.tidemark.pipeline")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.tidemark.pipeline.cli..", "picocli..")
                .orShould()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .because("operations also run in the daemon and behind the Java API, which print nothing for them")
                .check(ALL);
    }

    @Test
    void refusalsForSafety_areMadeByOperations() {
        noClasses()
                .that()
                .resideInAnyPackage("io.tidemark.pipeline.cli..", "io.tidemark.pipeline.api")
                .should()
                .callConstructorWhere(DescribedPredicate.describe(
                        "it refuses for safety", call -> call.getTargetOwner().isEquivalentTo(RefusedForSafety.class)))
                .because("a guard in a command does not protect the Java API or the daemon")
                .check(ALL);
    }

    @Test
    void everyRestore_passesItsOneEntry() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(Restore.class, RestoreSources.class, Planner.class, Execution.class)
                .should()
                .callConstructorWhere(DescribedPredicate.describe(
                        "it plans or carries out a restore",
                        call -> call.getTargetOwner().isEquivalentTo(Planner.class)
                                || call.getTargetOwner().isEquivalentTo(Execution.class)))
                .because("Restore has the guards")
                .check(ALL);
    }

    @Test
    void javaApi_isSmall_andShowsNoInternalType() {
        List<JavaClass> api = ALL.stream()
                .filter(type -> type.getPackageName().equals("io.tidemark.pipeline.api")
                        && type.getModifiers().contains(JavaModifier.PUBLIC))
                .toList();

        assertThat(api).hasSizeBetween(1, 22);
        assertThat(api.stream()
                        .flatMap(type -> type.getMembers().stream())
                        .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                        .flatMap(member -> member.getAllInvolvedRawTypes().stream())
                        .map(JavaClass::getPackageName))
                .allMatch(name -> name.matches("java\\..*|reactor.core.publisher|io.tidemark.pipeline.api"));
    }

    @Test
    void logging_staysOffTheFastClassPath() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.tidemark.crypto..",
                        "io.tidemark.sinks.local..",
                        "io.tidemark.pipeline.repository.stage..",
                        "io.tidemark.pipeline.archive..",
                        "io.tidemark.pipeline.postgres.wal..",
                        "io.tidemark.pipeline.base.config..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.slf4j..", "ch.qos.logback..", "picocli..", "software.amazon..")
                .because("archive-push and archive-get start once a segment, without these jars")
                .check(ALL);
    }

    /** The pages tell a newcomer where to look: {@code archive.WalArchiver} must be a class of that package. */
    @Test
    void classesNamedInTheDocs_exist() throws IOException {
        Path docs = Path.of(System.getProperty("tidemark.root"), "docs");
        Set<String> unknown = new TreeSet<>();
        for (String page : List.of("ARCHITECTURE.md", "internals/subsystems.md")) {
            Matcher names =
                    Pattern.compile("`((?:[a-z]+\\.)+[A-Z]\\w+)`").matcher(Files.readString(docs.resolve(page)));
            while (names.find()) {
                String name = names.group(1);
                if (ALL.stream().noneMatch(type -> type.getName().endsWith("." + name))) {
                    unknown.add(page + ": " + name);
                }
            }
        }
        assertThat(unknown).as("classes that do not exist").isEmpty();
    }

    /** A setting without effect would be a lie in the operator's file: each component of the records is asked for outside config. */
    @Test
    void everySetting_isReadByWhatItIsAbout() {
        Set<String> unread = new TreeSet<>();
        for (JavaClass type : ALL) {
            boolean settings = (type.getPackageName().equals("io.tidemark.pipeline.base.config")
                            || type.isAssignableTo(KeyProviderSettings.class))
                    && type.isRecord()
                    && type.getModifiers().contains(JavaModifier.PUBLIC)
                    && !type.getName().contains(".SettingType$")
                    && !Set.of("Line", "SettingOrigin").contains(type.getSimpleName())
                    && !type.getSimpleName().endsWith("Configuration");
            for (JavaField component : settings ? type.getFields() : Set.<JavaField>of()) {
                if (component.getModifiers().contains(JavaModifier.STATIC)) {
                    continue;
                }
                JavaMethod accessor = type.getMethod(component.getName());
                boolean read = accessor.getCallsOfSelf().stream()
                        .anyMatch(call -> !call.getOriginOwner().equals(type));
                if (!read) {
                    unread.add(accessor.getFullName());
                }
            }
        }
        assertThat(unread).as("settings that nothing reads").isEmpty();
    }

    /**
     * A package that does something shows a few types to the rest of the program. Types that only its neighbours below the same
     * top package use do not count, nor do packages of plain values and words.
     */
    @Test
    void packages_showFewTypes() {
        Set<String> words = Set.of(
                "io.tidemark.kmip.ttlv",
                "io.tidemark.kmip.message",
                "io.tidemark.kmip.message.attribute",
                "io.tidemark.kmip.message.operation",
                "io.tidemark.sinks",
                "io.tidemark.crypto",
                "io.tidemark.crypto.postgres",
                "io.tidemark.crypto.seal",
                "io.tidemark.crypto.keyset",
                "io.tidemark.pipeline.cli.command",
                "io.tidemark.pipeline.base.config",
                "io.tidemark.pipeline.base.failure",
                "io.tidemark.pipeline.postgres",
                "io.tidemark.pipeline.postgres.wal",
                "io.tidemark.pipeline.repository.stage",
                "io.tidemark.pipeline.repository.catalog.layout",
                "io.tidemark.pipeline.repository.catalog.sealed",
                "io.tidemark.pipeline.repository.catalog.manifest",
                "io.tidemark.pipeline.restore.request",
                "io.tidemark.pipeline.keys",
                "io.tidemark.pipeline.keys.tde");
        Map<String, Integer> shown = new TreeMap<>();
        for (JavaClass type : ALL) {
            if (type.getModifiers().contains(JavaModifier.PUBLIC)
                    && !type.isNestedClass()
                    && !words.contains(type.getPackageName())
                    && isUsedFromAfar(type)) {
                shown.merge(type.getPackageName(), 1, Integer::sum);
            }
        }
        shown.values().removeIf(count -> count <= 8);
        assertThat(shown).as("packages that show more than eight types").isEmpty();
    }

    private static boolean isUsedFromAfar(JavaClass type) {
        return type.getDirectDependenciesToSelf().stream()
                .anyMatch(use -> !topPackage(use.getOriginClass()).equals(topPackage(type)));
    }

    /** {@code io.tidemark.pipeline.restore} for everything below it. */
    private static String topPackage(JavaClass type) {
        String[] parts = type.getPackageName().split("\\.");
        return String.join(".", List.of(parts).subList(0, Math.min(4, parts.length)));
    }

    /**
     * Only the view adds up the forms of WAL. The classes named here are second opinions, or they write, copy, delete or audit single objects.
     */
    @Test
    void lowLevelReadersOfWal_areUsedInsideTheView() {
        String catalog = "io.tidemark.pipeline.repository.catalog.";
        DescribedPredicate<JavaClass> outside = resideOutsideOfPackages(
                        catalog + ".", tree("archive.receive"), tree("maintenance.verify"))
                .and(
                        DescribedPredicate.describe(
                                "are no second opinion, and do not handle single objects",
                                type -> !type.getName()
                                        .matches(
                                                ".*\\.(AbsenceProof|RepositorySearch|UnfinishedSegment|Copy|WalExpiry|LockExtension|UnfinishedChanges)(\\$.*)?")));
        noClasses()
                .that(outside)
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        ".*\\.(StreamedSegments|StreamedWal|PieceNames|PartialSegments|WalFileReader|ListedWal)")
                .orShould()
                .callConstructorWhere(DescribedPredicate.describe(
                        "it builds a reader of segments",
                        call -> call.getTargetOwner().isEquivalentTo(StoredSegments.class)))
                .because("copies of the rules disagree, and users lose rows")
                .check(ALL);
    }
}
