package io.tamada.features.topology.plan;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes a change before it is made.
///
/// @param request the request that starts this change.
/// @param recommendedFor the workload for which an expansion is meant.
/// @param settings the changes of the dynamic configuration.
/// @param memoryBytes an estimate for all nodes together; negative if memory is freed.
/// @param diskBytes an estimate for all nodes together; negative if space is freed.
/// @param writeInterruption how long writes stop, as a sentence.
/// @param estimatedSeconds a rough estimate, without the backup and the creation of machines.
/// @param cost the monthly cost afterward; absent unless prices are configured.
@RecordBuilder
public record TopologyPlan(
        TopologyRequest request,
        String title,
        @Nullable String recommendedFor,
        int fromStage,
        int toStage,
        List<String> newNodes,
        List<String> adds,
        List<String> removes,
        List<String> settings,
        long memoryBytes,
        long diskBytes,
        String writeInterruption,
        long estimatedSeconds,
        @Nullable MonthlyCost cost,
        @Nullable BigDecimal costDifference,
        List<String> warnings,
        List<String> steps) {}
