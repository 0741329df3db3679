package io.tamada.postgres.operation;

/// How an operation has ended.
public sealed interface TaskResult {

    TaskResult DONE = new Done();
    TaskResult CANCELLED = new Cancelled();

    record Done() implements TaskResult {}

    record Failed(String reason) implements TaskResult {}

    /// Another server was not ready, so the operation has not begun. It does not count as an
    /// attempt, because enough failed attempts lead to a re-clone.
    record Postponed(String reason) implements TaskResult {}

    /// The user's script has forbidden it.
    record Vetoed(String reason) implements TaskResult {}

    /// A stop was asked for.
    record Cancelled() implements TaskResult {}
}
