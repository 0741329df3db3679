package io.tamada.features.logical;

import io.tamada.command.ShellWord;
import io.tamada.features.api.Diagnosis;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/// Something that the copy does not have as the source has it.
///
/// @param name identifies the difference for [AcceptedDifferences], such as `table public.cart in
///     shop`.
/// @param text says how the object differs. It quotes no value, because that could be a password.

public record CopyDifference(String name, String text) {

    private static final int MAX_QUOTED = 10;

    /// @throws IOException if there is a difference.
    public static void requireNone(List<CopyDifference> differences) throws IOException {
        requireNone("", differences);
    }

    /// @param cause sentences that precede the differences in the message.
    public static void requireNone(String cause, List<CopyDifference> differences)
            throws IOException {
        if (!differences.isEmpty()) {
            throw new IOException(
                    "%sThe copy differs from its source in %s, which --accept can name. %s"
                            .formatted(
                                    cause,
                                    differences.size() == 1
                                            ? "one object"
                                            : differences.size() + " objects",
                                    differences.stream()
                                            .limit(MAX_QUOTED)
                                            .map(it ->
                                                    "\"%s\": %s.".formatted(it.name(), it.text()))
                                            .collect(Collectors.joining(" "))));
        }
    }

    public Diagnosis.DoctorFinding finding() {
        return new Diagnosis.DoctorFinding(
                Diagnosis.Grade.FAIL,
                name,
                text,
                "change or drop the object, or use --accept " + ShellWord.of(name));
    }
}
