package io.tamada.demo;

import java.security.SecureRandom;

/// The random passwords of one demo. They contain only letters and digits, so they need no quoting.
record DemoSecrets(
        String superuser,
        String replication,
        String rewind,
        String application,
        String api,
        String cluster) {

    private static final String ALPHABET =
            "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789";
    private static final int LENGTH = 20;

    static DemoSecrets random() {
        var random = new SecureRandom();
        return new DemoSecrets(
                label(random),
                label(random),
                label(random),
                label(random),
                label(random),
                label(random));
    }

    @Override
    public String toString() {
        return "DemoSecrets[]";
    }

    private static String label(SecureRandom random) {
        var word = new StringBuilder(LENGTH);
        for (int i = 0; i < LENGTH; i++) {
            word.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
        }
        return word.toString();
    }
}
