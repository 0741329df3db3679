package io.tamada.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;
import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import java.lang.reflect.AnnotatedElement;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.ReflectionSupport;

/// Keeps `./tamada test` short: it starts one real cluster, and the other cluster tests are left to
/// `./tamada test --slow`.
class QuickStageTest {

    @Test
    void theOnlyClusterTestOfTheQuickStageIsAFailover() {
        Stream<String> quick =
                Stream.of("io.tamada.chaos.cluster", "io.tamada.chaos.journeys")
                        .flatMap(directory ->
                                ReflectionSupport.streamAllClassesInPackage(
                                        directory,
                                        QuickStageTest::isQuick,
                                        name -> name.endsWith("Test")))
                        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                        .filter(method -> isAnnotated(method, Testable.class) && isQuick(method))
                        .map(method ->
                                method.getDeclaringClass().getSimpleName()
                                        + "#"
                                        + method.getName());

        assertThat(quick)
                .as("cluster tests without @Tag(\"slow\")")
                .containsExactlyInAnyOrder(
                        "NodeLossTest#aClientIsWritingAgainAfterThePrimarysNodeIsKilled",
                        // This one only reads files.
                        "PatroniComparisonTest#everyExpectedDifferenceHasARowInTheDocumentation");
    }

    private static boolean isQuick(AnnotatedElement test) {
        return !isAnnotated(test, EnabledIfSystemProperty.class)
                && findRepeatableAnnotations(test, Tag.class).stream()
                        .noneMatch(tag -> tag.value().equals("slow"));
    }
}
