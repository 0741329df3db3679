package io.tamada.command;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// A command that runs inside the agent, on behalf of a local caller.
///
/// The command sees the name and the variables of that caller. It may read only little data,
/// because it shares the agent's heap. If it needs more, it is abandoned, and the caller runs it
/// again in a process of its own.
public final class AgentInvocation {

    /// The limit for each response of etcd.
    static final int MAX_ETCD_RESPONSE_BYTES = 512 << 10;

    /// The limit for all responses of the members together.
    private static final int MAX_MEMBER_BYTES = 1 << 20;

    private static final ScopedValue<AgentInvocation> CURRENT = ScopedValue.newInstance();

    private final String user;
    private final Map<String, String> environment;
    private final AtomicInteger memberBytesLeft = new AtomicInteger(MAX_MEMBER_BYTES);
    private final BooleanSupplier announcement;
    private boolean isAbandoned;
    private boolean isCommitted;

    /// @param announcement tells the caller that the result follows, and returns whether the caller
    ///     is still waiting for it.
    public AgentInvocation(
            String user, Map<String, String> environment, BooleanSupplier announcement) {
        this.announcement = announcement;
        this.user = user;
        this.environment = Map.copyOf(environment);
    }

    /// Returns null if the command has a process of its own.
    static @Nullable AgentInvocation current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }

    /// Returns the environment variables of whoever runs the command.
    static Map<String, String> callerEnvironment() {
        return CURRENT.isBound() ? CURRENT.get().environment : System.getenv();
    }

    /// Returns the user name of whoever runs the command.
    static String callerName() {
        return CURRENT.isBound() ? CURRENT.get().user : System.getProperty("user.name", "");
    }

    /// Returns the exit code of the command.
    public int run(IntSupplier command) {
        return ScopedValue.where(CURRENT, this).call(command::getAsInt);
    }

    /// Decides that the caller gets the result, and does not run the command again. Returns false
    /// if the caller has left, or if the output may be the result of a limit.
    public synchronized boolean commit() {
        if (!isCommitted && !isAbandoned) {
            isCommitted = announcement.getAsBoolean();
            isAbandoned = !isCommitted;
        }
        return isCommitted;
    }

    /// Has no effect after [#commit].
    public synchronized void abandon() {
        isAbandoned = true;
    }

    int memberBytesLeft() {
        return Math.max(0, memberBytesLeft.get());
    }

    void countMemberBytes(int bytes) {
        memberBytesLeft.addAndGet(-bytes);
    }
}
