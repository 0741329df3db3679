package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.failsafe.FailsafeState;
import io.tamada.core.port.ClusterRecords;
import io.tamada.core.port.FailsafePeers;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The interfaces that the HA loop needs when the DCS is unreachable or has lost its state.
///
/// @param failsafeState holds this member's failsafe acknowledgement of another leader, which the
///     REST API records.
/// @param reader parses a dynamic configuration; it returns null if the text is not valid.
public record DcsOutagePorts(
        FailsafePeers peers,
        FailsafeState failsafeState,
        ClusterRecords records,
        Function<String, @Nullable ClusterConfig> reader) {}
