package io.tamada.chaos.simulation;

import io.tamada.core.decision.RuleId;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What people have written down beside the tests: a word on each line, then its story.
final class Lists {

    private Lists() {}

    static List<Long> seedsThatFailedOnce() {
        return firstWords("seeds.txt").stream().map(Long::valueOf).toList();
    }

    static List<RuleId> rulesThatNeedNotBeReached() {
        return firstWords("unreached-rules.txt").stream().map(RuleId::valueOf).toList();
    }

    static @Nullable Long seedThatShowed(Mutation mutation) {
        return entries("mutation-seeds.txt").stream()
                .filter(words -> Mutation.valueOf(words.getFirst()) == mutation)
                .map(words -> Long.valueOf(words.get(1)))
                .findFirst()
                .orElse(null);
    }

    private static List<String> firstWords(String file) {
        return entries(file).stream().map(List::getFirst).toList();
    }

    private static List<List<String>> entries(String file) {
        try (InputStream lines = Objects.requireNonNull(Lists.class.getResourceAsStream(file))) {
            return new String(lines.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> List.of(line.split("\\s+", 2)))
                    .toList();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
