package io.tamada.features.observability.events;

import java.util.regex.Pattern;

/// The subject and the plain-text body of the message for an event.
record EmailText(String subject, String body) {

    private static final int MAX_SUBJECT_LENGTH = 160;

    /// Names and reasons come from users, and a line break in a subject could begin another header.
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]+");

    static EmailText of(String scope, ClusterEvent event) {
        StringBuilder body = new StringBuilder(oneLine(event.message())).append("\n\n");
        field(body, "Cluster", scope);
        field(body, "Member", event.member());
        field(body, "Kind", event.kind());
        field(body, "Severity", event.severity());
        field(body, "Time", event.time());
        field(body, "Sequence number", Long.toString(event.seq()));
        String subject = oneLine("[%s] %s: %s".formatted(scope, event.severity(), event.text()));
        if (subject.codePointCount(0, subject.length()) > MAX_SUBJECT_LENGTH) {
            subject =
                    subject.substring(0, subject.offsetByCodePoints(0, MAX_SUBJECT_LENGTH)) + "...";
        }
        return new EmailText(subject, body.toString());
    }

    static String oneLine(String text) {
        return CONTROL.matcher(text).replaceAll(" ").strip();
    }

    private static void field(StringBuilder body, String name, String value) {
        if (!value.isEmpty()) {
            body.append(name).append(": ").append(oneLine(value)).append('\n');
        }
    }
}
