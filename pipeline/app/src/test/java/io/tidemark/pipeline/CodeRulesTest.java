package io.tidemark.pipeline;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.tidemark.pipeline.ArchitectureTest.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.sinks.ObjectStore;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules for single classes, fields and methods (CONTRIBUTING.md). */
@Tag("slow")
final class CodeRulesTest {
    @Test
    void everyClass_isFinalAbstractSealedOrOfAClosedKind() {
        classes()
                .that(new DescribedPredicate<JavaClass>("are plain named classes") {
                    @Override
                    public boolean test(JavaClass type) {
                        return !type.isInterface()
                                && !type.isEnum()
                                && !type.isRecord()
                                && !type.isAnonymousClass()
                                && !type.getSimpleName().isEmpty();
                    }
                })
                .should(new ArchCondition<JavaClass>("be final or abstract") {
                    @Override
                    public void check(JavaClass type, ConditionEvents events) {
                        boolean closed = type.getModifiers().contains(JavaModifier.FINAL)
                                || type.getModifiers().contains(JavaModifier.ABSTRACT)
                                || type.reflect().isSealed();
                        events.add(new SimpleConditionEvent(type, closed, type.getName() + " is open for inheritance"));
                    }
                })
                .check(ALL);
    }

    @Test
    void fields_areNeitherOptionalNorMutableAndShared() {
        fields().should().notHaveRawType(java.util.Optional.class).check(ALL);
        fields().that().arePublic().should().beFinal().check(ALL);
        fields().that().areStatic().should().beFinal().check(ALL);
    }

    @Test
    void names_sayTheIdea() {
        noClasses()
                .should()
                .haveNameMatching(".*\\.(\\w*(Utils?|Helper|Manager|Impl)|Default\\w+|Abstract\\w+Base)")
                .because("the idea has a name, or the method belongs to the type that it is about")
                .check(ALL);
        classes()
                .that(are(resideInAPackage("io.tidemark.sinks.decorator..")))
                .and()
                .areAssignableTo(ObjectStore.class)
                .should()
                .haveSimpleNameEndingWith("Store")
                .because("beside them lies only what they are made of")
                .check(ALL);
    }

    @Test
    void packages_areNullMarkedAndMapped() {
        Set<String> unmarked = new TreeSet<>();
        for (JavaClass type : ALL) {
            boolean marked = type.getPackage().isAnnotatedWith(NullMarked.class);
            if (!marked) {
                unmarked.add(type.getPackageName());
            }
        }
        assertThat(unmarked).as("packages without a @NullMarked package-info").isEmpty();
    }

    @Test
    void publicMethods_takeNoBooleans() {
        methods()
                .that()
                .arePublic()
                .and()
                .areDeclaredInClassesThat()
                .arePublic()
                .should(new ArchCondition<JavaMethod>("take no boolean parameter") {
                    @Override
                    public void check(JavaMethod method, ConditionEvents events) {
                        boolean component = method.getOwner().isRecord();
                        for (JavaType parameter : method.getParameterTypes()) {
                            if (!component && parameter.getName().equals("boolean")) {
                                events.add(SimpleConditionEvent.violated(method, method.getFullName()));
                            }
                        }
                    }
                })
                .because("a literal boolean says nothing at the call")
                .check(ALL);
    }

    @Test
    void reactiveMethods_declareNoCheckedExceptions() {
        methods()
                .that()
                .haveRawReturnType(reactor.core.publisher.Mono.class)
                .or()
                .haveRawReturnType(reactor.core.publisher.Flux.class)
                .should()
                .notDeclareThrowableOfType(Exception.class)
                .check(ALL);
    }

    /** The log takes any other exception for a bug if it arrives after its flow has ended. */
    @Test
    void uncheckedExceptions_ofThePipeline_areFailuresOrDetours() {
        // These never pass through one of our flows.
        Set<String> synchronous = Set.of("PassedOn", "Malformed", "Unusual", "TidemarkFailure");
        assertThat(ALL.stream()
                        .filter(type -> type.getPackageName().startsWith("io.tidemark.pipeline"))
                        .filter(type -> type.isAssignableTo(RuntimeException.class))
                        .filter(type -> !type.isAssignableTo(TidemarkException.class))
                        .filter(type -> !type.isAssignableTo(UncheckedIOException.class))
                        .filter(type -> !type.isAssignableTo(Detour.class))
                        .map(JavaClass::getSimpleName))
                .containsExactlyInAnyOrderElementsOf(synchronous);
    }

    /** A file of any size can stand under a name that is meant for a small one. The demo reads only what it has written. */
    @Test
    void filesAreReadWhole_onlyWithALimit() {
        noClasses()
                .that()
                .resideInAPackage("io.tidemark.pipeline..")
                .and()
                .resideOutsideOfPackage("..demo..")
                .should()
                .callMethodWhere(DescribedPredicate.<JavaMethodCall>describe(
                        "reads a whole file",
                        call -> call.getTargetOwner().isEquivalentTo(Files.class)
                                && call.getName().matches("readAllBytes|readAllLines|readString")))
                .because("WholeFile tests the size first")
                .check(ALL);
    }

    /** Alarms look for a code, so no code may mean two things. */
    @Test
    void eventCodes_areUnique() throws ReflectiveOperationException {
        List<String> codes = new ArrayList<>();
        for (JavaClass type : ALL) {
            for (JavaField field : type.getFields()) {
                if (field.getRawType().isEquivalentTo(EventKind.class)
                        && field.getModifiers().contains(JavaModifier.STATIC)) {
                    Field constant = field.reflect();
                    constant.setAccessible(true);
                    codes.add(((EventKind) constant.get(null)).code());
                }
            }
        }
        assertThat(codes).isNotEmpty().doesNotHaveDuplicates();
    }
}
