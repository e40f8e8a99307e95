package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Programs that were compiled against the Java API of a released version go on working. See {@code released/README.md}. */
final class PublicSignaturesTest {
    private static final String MUST_IMPLEMENT = " must implement ";

    @Test
    void javaApi_hasEverySignatureThatWasReleased() throws IOException {
        String module = "pipeline.api";
        SortedSet<String> now = signatures(module);
        Files.write(Files.createDirectories(Path.of("target/released")).resolve(module + ".api"), now);
        List<String> released = Files.readAllLines(Path.of("src/test/resources/released", module + ".api"));
        Set<String> types = released.stream().map(PublicSignaturesTest::typeOf).collect(Collectors.toSet());

        assertThat(released).isNotEmpty();
        assertThat(released.stream().filter(line -> !line.contains(MUST_IMPLEMENT) && !now.contains(line)))
                .as("signatures that are gone")
                .isEmpty();
        assertThat(now.stream()
                        .filter(line -> line.contains(MUST_IMPLEMENT)
                                && types.contains(typeOf(line))
                                && !released.contains(line)))
                .as("new abstract methods, which other people's implementations lack")
                .isEmpty();
    }

    private static String typeOf(String line) {
        return line.substring(0, line.indexOf(' '));
    }

    private static SortedSet<String> signatures(String module) {
        String prefix = "io.tidemark." + module;
        return new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .withImportOption(location -> !location.contains("-tests.jar"))
                        .importPackages(prefix)
                        .stream()
                        .map(JavaClass::reflect)
                        .filter(PublicSignaturesTest::isVisible)
                        .flatMap(type -> lines(type).map(line -> type.getName() + " " + line))
                        .map(line -> line.replace(prefix + ".", "").replace("java.lang.", ""))
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean isVisible(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && (type.getEnclosingClass() == null || isVisible(type.getEnclosingClass()));
    }

    private static Stream<String> lines(Class<?> type) {
        boolean open = !Modifier.isFinal(type.getModifiers()) && !type.isSealed() && !type.isEnum();
        Stream<String> kind = Stream.of(type.isInterface() ? "is an interface" : "is a class");
        Stream<String> parents = Stream.concat(
                        Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .filter(parent -> parent != Object.class)
                .map(parent -> "is a " + parent.getTypeName());
        Stream<String> members = Stream.of(
                        type.getFields(), type.getMethods(), type.getDeclaredConstructors(), type.getDeclaredMethods())
                .<Member>flatMap(Stream::of)
                .filter(member -> !member.isSynthetic()
                        && member.getDeclaringClass().getName().startsWith("io.tidemark."))
                .filter(member ->
                        Modifier.isPublic(member.getModifiers()) || open && Modifier.isProtected(member.getModifiers()))
                .filter(member -> !(member instanceof Method
                        && Set.of("equals", "hashCode", "toString").contains(member.getName())))
                .flatMap(member -> open && Modifier.isAbstract(member.getModifiers())
                        ? Stream.of("has " + describe(member), MUST_IMPLEMENT.stripLeading() + describe(member))
                        : Stream.of("has " + describe(member)));
        return Stream.of(kind, open ? Stream.of("can be extended") : Stream.<String>empty(), parents, members)
                .flatMap(lines -> lines);
    }

    private static String describe(Member member) {
        String isStatic = Modifier.isStatic(member.getModifiers()) ? "static " : "";
        if (member instanceof Field field) {
            return isStatic + field.getGenericType().getTypeName() + " " + field.getName();
        }
        Executable code = (Executable) member;
        return isStatic
                + (code instanceof Method method
                        ? method.getGenericReturnType().getTypeName() + " " + method.getName()
                        : "new")
                + "(" + names(code.getGenericParameterTypes()) + ")"
                + (code.getExceptionTypes().length == 0 ? "" : " throws " + names(code.getGenericExceptionTypes()));
    }

    private static String names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(", "));
    }
}
