package io.tamada.command;

/// The tasks by which `tamada --help` and the command reference group the commands, in the order in
/// which they are shown.
public enum CommandGroup {
    SET_UP("Set up a cluster"),
    DIAGNOSE("Inspect a cluster and diagnose problems"),
    MAINTAIN("Change the leader, restart and upgrade"),
    DATABASES("Provide databases to applications"),
    BACKUP("Back up and restore"),
    CONFIGURE("Configure a cluster"),
    NODES("Run and manage nodes and clusters"),
    OTHER("Other commands");

    private final String heading;

    CommandGroup(String heading) {
        this.heading = heading;
    }

    public String heading() {
        return heading;
    }
}
