package io.tamada.rest.control;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Patch;
import io.micronaut.http.annotation.Put;
import io.micronaut.http.annotation.QueryValue;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.core.member.MemberName;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Changes the dynamic configuration of the cluster.
@Controller
@RequiresAccess(AccessLevel.OPERATOR)
final class ConfigController {

    private final ConfigRequests configs;

    ConfigController(ControlPorts ports) {
        this.configs =
                new ConfigRequests(
                        ports.store(),
                        ports.check(),
                        ports.snapshots(),
                        new ResultWaiter(ports.time()));
    }

    /// Changes settings of the dynamic configuration. A null value removes a setting.
    ///
    /// @param leader refuses the request with status 409 unless this member holds the leader lock.
    ///     If the request promotes a standby cluster in a synchronous mode, no other member becomes
    ///     the primary by itself.
    @Patch("/config")
    @RequiresRole(AccessRole.ADMIN)
    @RequestBody(
            required = true,
            content = @Content(schema = @Schema(ref = "DynamicConfiguration")))
    @ApiResponse(
            responseCode = "200",
            description = "The new configuration.",
            content = @Content(schema = @Schema(ref = "DynamicConfiguration")))
    @ApiResponse(responseCode = "422", description = "A setting is invalid.")
    HttpResponse<byte[]> patchConfig(
            Caller caller,
            HttpRequest<?> request,
            @Body @Nullable String body,
            @QueryValue("leader") @Nullable String leader) {
        MemberName required;
        try {
            required = leader == null ? null : new MemberName(leader);
        } catch (IllegalArgumentException invalid) {
            return CommandResponse.ofMessage(400, "leader: " + invalid.getMessage()).toResponse();
        }
        return withSettings(
                CommandBody.required(request, body),
                patch -> configs.patch(patch, required, caller));
    }

    /// Replaces the dynamic configuration.
    ///
    /// @param revision refuses the request with status 409 unless the key `config` still has this
    ///     revision in etcd.
    @Put("/config")
    @RequiresRole(AccessRole.ADMIN)
    @RequestBody(
            required = true,
            content = @Content(schema = @Schema(ref = "DynamicConfiguration")))
    @ApiResponse(
            responseCode = "200",
            description = "The new configuration.",
            content = @Content(schema = @Schema(ref = "DynamicConfiguration")))
    @ApiResponse(responseCode = "422", description = "A setting is invalid.")
    HttpResponse<byte[]> replaceConfig(
            Caller caller,
            HttpRequest<?> request,
            @Body @Nullable String body,
            @QueryValue("revision") @Nullable Long revision) {
        return withSettings(
                CommandBody.required(request, body),
                config -> configs.put(config, revision, caller));
    }

    /// An empty object would remove every setting. It usually comes from an empty shell variable.
    private static HttpResponse<byte[]> withSettings(
            CommandBody body, Function<ObjectNode, CommandResponse> command) {
        return body.withObject(settings ->
                        settings.isEmpty()
                                ? CommandResponse.ofMessage(400, "the body contains no settings")
                                : command.apply(settings))
                .toResponse();
    }
}
