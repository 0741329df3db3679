package io.tamada.demo;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads single key presses from a terminal without waiting for Return. Ctrl-C still sends SIGINT.
final class Keyboard implements AutoCloseable {

    enum DemoKey {
        KILL,
        REVIVE,
        MORE,
        FEWER,
        DROP,
        QUIT
    }

    private static final int STTY_SECONDS = 5;
    private static final int UNREAD_KEYS = 16;

    private final BlockingQueue<DemoKey> keys = new ArrayBlockingQueue<>(UNREAD_KEYS);
    private final @Nullable String savedSettings;

    private Keyboard(@Nullable String savedSettings) {
        this.savedSettings = savedSettings;
    }

    /// Returns the terminal's keyboard, or one without input if the terminal cannot be configured.
    static Keyboard ofTerminal() {
        String saved = stty("-g");
        if (saved == null || stty("-icanon", "-echo", "min", "1", "time", "0") == null) {
            return none();
        }
        var keyboard = new Keyboard(saved);
        Thread.ofPlatform().name("keyboard").daemon(true).start(keyboard::read);
        return keyboard;
    }

    static Keyboard none() {
        return new Keyboard(null);
    }

    boolean isThere() {
        return savedSettings != null;
    }

    /// Returns the next key, or null if none is pressed within the timeout.
    @Nullable DemoKey next(Duration timeout) throws InterruptedException {
        return keys.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void read() {
        try {
            for (int letter = System.in.read(); letter >= 0; letter = System.in.read()) {
                DemoKey key =
                        switch (Character.toLowerCase(letter)) {
                            case 'k' -> DemoKey.KILL;
                            case 'r' -> DemoKey.REVIVE;
                            case '+' -> DemoKey.MORE;
                            case '-' -> DemoKey.FEWER;
                            case 'd' -> DemoKey.DROP;
                            case 'q' -> DemoKey.QUIT;
                            default -> null;
                        };
                // A key is dropped if the queue is full, as happens when it is held down.
                boolean _ = key != null && keys.offer(key);
            }
        } catch (IOException _) {
            // The terminal was closed, so there is no more input.
        }
    }

    @Override
    public void close() {
        if (savedSettings != null) {
            stty(savedSettings);
        }
    }

    private static @Nullable String stty(String... arguments) {
        var command = new java.util.ArrayList<String>();
        command.add("stty");
        command.addAll(java.util.List.of(arguments));
        try {
            Process stty =
                    new ProcessBuilder(command)
                            .redirectInput(new File("/dev/tty"))
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            String answer =
                    new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                            .strip();
            return stty.waitFor(STTY_SECONDS, TimeUnit.SECONDS) && stty.exitValue() == 0
                    ? answer
                    : null;
        } catch (IOException _) {
            return null;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
