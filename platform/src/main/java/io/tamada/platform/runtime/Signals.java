package io.tamada.platform.runtime;

import io.tamada.platform.os.PosixKill;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/// Installs the agent's signal handlers. Shutdown hooks are not used, because they run concurrently
/// and would close the REST API and the DCS connection while PostgreSQL is still stopping.
///
/// `sun.misc.Signal` in the module `jdk.unsupported` is Java's only API for signals. It is called
/// through reflection, because the compiler's warning about it cannot be suppressed and warnings
/// fail the build.
public final class Signals {

    private static @Nullable Runnable reloadAction;
    private static boolean isReloadPending;

    private Signals() {}

    /// Handles SIGTERM and SIGINT.
    public static void onStop(Runnable shutDown) {
        handle("TERM", shutDown);
        handle("INT", shutDown);
    }

    /// Keeps a SIGHUP until [#onReload] is called. An agent calls this before it reads its
    /// settings. Until then its launcher ignores the signal, which would terminate the process.
    public static void deferReload() {
        PosixKill.stopIgnoring(PosixKill.SIGHUP);
        handle("HUP", Signals::reloadOrDefer);
    }

    /// Handles SIGHUP, including one that has been deferred.
    public static void onReload(Runnable reload) {
        boolean isPending;
        synchronized (Signals.class) {
            reloadAction = reload;
            isPending = isReloadPending;
            isReloadPending = false;
        }
        handle("HUP", Signals::reloadOrDefer);
        if (isPending) {
            reload.run();
        }
    }

    private static void reloadOrDefer() {
        Runnable action;
        synchronized (Signals.class) {
            action = reloadAction;
            isReloadPending = action == null;
        }
        if (action != null) {
            action.run();
        }
    }

    /// Handles SIGUSR1.
    public static void onRestart(Runnable endForSuccessor) {
        handle("USR1", endForSuccessor);
    }

    /// Replaces the action for SIGINT, which a terminal sends to all processes of a job.
    public static void onInterrupt(Runnable action) {
        handle("INT", action);
    }

    private static void handle(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Object handler =
                    Proxy.newProxyInstance(
                            handlerType.getClassLoader(),
                            new Class<?>[] {handlerType},
                            (_, _, _) -> {
                                action.run();
                                return null;
                            });
            signal.getMethod("handle", signal, handlerType)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this Java runtime has no jdk.unsupported module", e);
        }
    }
}
