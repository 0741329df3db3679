package io.tamada.features.operations;

import io.tamada.config.AgentSettings;
import io.tamada.config.RotatedSecret;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.wal.Timeline;
import io.tamada.features.api.ClusterScene;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An agent of a [ModelCluster] with its server, and the faults that a test gives it.
public final class ModelMember {
    /// A restarted server counts [#recovery] down from this value.
    public static final int RESTARTING = 6;

    /// The server runs from this value of [#recovery] on.
    public static final int ACCEPTING = 4;

    /// A standby streams from this value of [#recovery] on. It lags until the value is 0.
    public static final int STREAMING = 2;

    public final String name;

    /// Whether the agent is running.
    public boolean isUp = true;

    public boolean isRunning;

    /// Null while the data directory is empty.
    public @Nullable ModelData data;

    /// The cycles of the HA loop until a restarted server is healthy again.
    public int recovery;

    public int starts;

    /// Whether the HA loop keeps the server stopped for an operation.
    public boolean isHeld;

    /// Whether the server was the leader's, and has been shut down cleanly.
    public boolean isCleanPrimary;

    /// Whether the member of the managed etcd is being restarted.
    public boolean isEtcdDown;

    public boolean hasGivenUp;

    boolean isCloning;

    /// Gives settings the passwords that the agent uses now.
    public UnaryOperator<AgentSettings> passwords = settings -> settings;

    /// The node's copy of a rotation of the cluster secret.
    public @Nullable RotatedSecret rotatedSecret;

    /// Whether the server receives no WAL.
    public boolean lags;

    public boolean cannotBeCloned;
    public boolean failsToStart;

    private final Member template;
    private Function<Member, Member> description = member -> member;

    ModelMember(String name) {
        this.name = name;
        this.template = ClusterScene.standby(name).withApiUrl("http://" + name + ":8008");
    }

    public boolean has(int major) {
        return data != null && data.major() == major;
    }

    /// Changes the record that the agent publishes from now on.
    public void describe(UnaryOperator<Member> change) {
        description = description.andThen(change);
    }

    Member record(MemberRole role, boolean isStreaming) {
        MemberState stopped = recovery > 0 ? MemberState.STARTING : MemberState.STOPPED;
        return description.apply(
                template.with()
                        .state(isRunning ? MemberState.RUNNING : stopped)
                        .role(role)
                        .timeline(isRunning && data != null ? new Timeline(data.timeline()) : null)
                        .replicationState(isStreaming ? Member.STREAMING : null)
                        .replayedLocation(
                                role == MemberRole.PRIMARY ? null : template.replayedLocation())
                        .rejoin(hasGivenUp ? new RejoinNote(RejoinStep.STOPPED, 1, "") : null)
                        .build());
    }

    @Override
    public String toString() {
        return name;
    }
}
