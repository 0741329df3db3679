package io.tamada.features.clusters.shared;

import io.tamada.command.DedicatedFiles;
import io.tamada.command.ServiceRequest;
import io.tamada.platform.settings.SettingType;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The limits of a dedicated cluster on each of its machines.
///
/// @param cpuWeight the share of the processors while they are busy. Other services have 100.
public record ResourcePlan(String name, int memoryMb, int cpuWeight) {

    public static final String DEFAULT = "small";

    private static final int DEFAULT_CPU_WEIGHT = 100;

    public static final List<ResourcePlan> BUILT_IN =
            List.of(
                    new ResourcePlan(DEFAULT, 1024, 50),
                    new ResourcePlan("medium", 4096, 100),
                    new ResourcePlan("large", 16_384, 200));

    /// Returns null unless the text is a valid item of `tamada.clusters.plans`.
    public static @Nullable ResourcePlan parse(String json) {
        JsonNode item = ApiJson.parse(json);
        String name = item.path("name").asString("");
        Long bytes = SettingType.SIZE.parse(item.path("memory").asString(""));
        long megabytes = bytes == null ? 0 : bytes >> 20;
        int weight = item.has("cpu_weight") ? item.path("cpu_weight").asInt(0) : DEFAULT_CPU_WEIGHT;
        boolean hasOnlyKnownFields =
                item.propertyStream()
                        .allMatch(field -> field.getKey().matches("name|memory|cpu_weight"));
        return hasOnlyKnownFields
                        && DedicatedFiles.isName(name)
                        && megabytes >= ServiceRequest.MIN_MEMORY_MB
                        && megabytes <= ServiceRequest.MAX_MEMORY_MB
                        && weight >= 1
                        && weight <= ServiceRequest.MAX_CPU_WEIGHT
                ? new ResourcePlan(name, (int) megabytes, weight)
                : null;
    }
}
