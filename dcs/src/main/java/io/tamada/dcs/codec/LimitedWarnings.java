package io.tamada.dcs.codec;

/// Passes on only the first problems of a document, which can have one for each of its tokens.
final class LimitedWarnings implements Warnings {

    private static final int MAX_WARNINGS = 1000;

    private final Warnings receiver;
    private int count;

    LimitedWarnings(Warnings receiver) {
        this.receiver = receiver;
    }

    @Override
    public void warn(String message) {
        if (count++ < MAX_WARNINGS) {
            receiver.warn(message);
        }
    }

    @Override
    public void wrong(
            String document, String setting, String found, String expected, String instead) {
        if (count++ < MAX_WARNINGS) {
            receiver.wrong(document, setting, found, expected, instead);
        }
    }
}
