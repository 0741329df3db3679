package io.tamada.features.api;

import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingsProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/// Lists the features on the class path, and adds their settings to the schema.
///
/// The settings are read before the agent starts, and a broken feature must not prevent that. A
/// provider that throws or hangs is therefore omitted here. The agent instantiates it again under
/// supervision, and then reports the problem.
public final class InstalledFeatures implements SettingsProvider {

    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(5);

    /// On an overloaded machine, a provider that is still computing gets this many timeouts.
    private static final int MAX_BUSY_PERIODS = 6;

    /// The service loader normally continues after a broken entry, but does not promise to.
    private static final int MAX_BROKEN_ENTRIES = 20;

    record Declaration(
            String name, FeatureProvider provider, List<SettingDefinition<?>> settings) {}

    private static final class LoadedOnce {
        static final List<Declaration> ALL = load(List.copyOf(discover().values()), LOAD_TIMEOUT);
    }

    /// Finds the providers without running their code, by the name of their class. For an entry
    /// whose class cannot be loaded, the supplier throws the error.
    public static Map<String, Supplier<FeatureProvider>> discover() {
        Map<String, Supplier<FeatureProvider>> found = new TreeMap<>();
        var entries = ServiceLoader.load(FeatureProvider.class).stream().iterator();
        for (int broken = 0; broken < MAX_BROKEN_ENTRIES; ) {
            try {
                if (!entries.hasNext()) {
                    break;
                }
                ServiceLoader.Provider<FeatureProvider> provider = entries.next();
                found.put(provider.type().getName(), provider);
            } catch (ServiceConfigurationError | LinkageError failure) {
                broken++;
                found.put(
                        "unknown-" + broken,
                        () -> {
                            throw failure;
                        });
            }
        }
        return found;
    }

    /// Returns the providers, ordered by name.
    public static List<FeatureProvider> providers() {
        return LoadedOnce.ALL.stream().map(Declaration::provider).toList();
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return LoadedOnce.ALL.stream().flatMap(feature -> feature.settings().stream()).toList();
    }

    static List<Declaration> load(
            List<? extends Supplier<FeatureProvider>> providers, Duration timeout) {
        Queue<Declaration> loaded = new ConcurrentLinkedQueue<>();
        List<Thread> threads = new ArrayList<>();
        for (Supplier<FeatureProvider> provider : providers) {
            threads.add(
                    Thread.ofPlatform()
                            .name("feature-load")
                            .daemon()
                            .uncaughtExceptionHandler((_, failure) ->
                                    System.err.println(
                                            "warning: a feature cannot be loaded: " + failure))
                            .start(() -> loaded.add(declaration(provider.get()))));
        }
        try {
            int periods = 1;
            while (!join(threads, timeout)) {
                if (periods == MAX_BUSY_PERIODS
                        || threads.stream()
                                .noneMatch(it -> it.getState() == Thread.State.RUNNABLE)) {
                    System.err.printf(
                            "warning: a feature was not loaded within %d s, so its settings and commands are unavailable%n",
                            timeout.toSeconds() * periods);
                    break;
                }
                periods++;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return loaded.stream().sorted(Comparator.comparing(Declaration::name)).toList();
    }

    private static boolean join(List<Thread> threads, Duration timeout)
            throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        for (Thread thread : threads) {
            if (!thread.join(deadline.remaining())) {
                return false;
            }
        }
        return true;
    }

    private static Declaration declaration(FeatureProvider provider) {
        return new Declaration(provider.name(), provider, List.copyOf(provider.settings()));
    }
}
