package io.tamada.command;

/// The script that has started this process: `tamada`, or the launcher of a checkout.
public final class LauncherScript {

    private LauncherScript() {}

    /// Returns the name that the user has typed.
    public static String calledAs() {
        return System.getProperty("tamada.launcher", "tamada");
    }

    /// Returns the file with which another process of Tamada is started.
    public static String path() {
        return System.getProperty("tamada.script", calledAs());
    }
}
