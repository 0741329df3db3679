package io.tamada.features.regions;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.tamada.command.JoinToken;
import io.tamada.features.api.JoinTokenStore;
import io.tamada.features.api.MemberClient;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.regions.link.HandoverRequest;
import io.tamada.features.regions.link.RegionInvitations;
import io.tamada.features.regions.link.RegionState;
import io.tamada.features.regions.link.RegionStatus;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.RevealsPassword;
import io.tamada.rest.api.Unaudited;
import io.tamada.rest.api.UnavailableException;

/// Serves the link with the other region. A switch and a promotion are durable operations.
@Controller
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class RegionController {

    private static final String FOR_OPERATORS = "Use tamada cluster region.";

    private final RunningFeatures features;

    RegionController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns the role of this region, and the state of the replication between the regions.
    @Get(RegionStatus.PATH)
    @RequiresAccess(AccessLevel.PUBLIC)
    RegionStatus getRegion(HttpRequest<?> http) throws UnavailableException {
        return feature().status(MemberClient.isRelayed(http));
    }

    /// Returns the command that creates a standby region, with a token that is valid once.
    @Post(RegionInvitations.PATH)
    @RequiresRole(AccessRole.ADMIN)
    @RevealsPassword
    RegionInvitations.RegionInvitation inviteRegion(
            Caller caller, @Body RegionInvitations.InvitationRequest request)
            throws UnavailableException {
        return feature().invitations().invite(request, caller.actor());
    }

    /// Exchanges a token for the secrets and settings of a standby region. `tamada setup` calls it.
    @Post(JoinToken.REGION_PATH)
    @RequiresAccess(AccessLevel.TOKEN)
    JoinToken.JoinResponse redeemRegionToken(@Body JoinToken.JoinRequest request)
            throws UnavailableException {
        JoinToken.JoinResponse response = feature().invitations().redeem(request);
        if (response == null) {
            throw JoinTokenStore.refusal();
        }
        return response;
    }

    /// Makes a superseded region follow the primary one, which discards the commits that only it
    /// has.
    @Post(RegionStatus.PATH + "/follow")
    @RequiresRole(AccessRole.ADMIN)
    RegionStatus followRegion(Caller caller) throws UnavailableException {
        feature().region().follow(caller.actor());
        return feature().status(true);
    }

    /// Ends the link on this side. A read-only region stays read-only.
    @Delete(RegionStatus.PATH)
    @RequiresRole(AccessRole.ADMIN)
    RegionStatus removeRegion(Caller caller) throws UnavailableException {
        feature().region().remove(caller.actor());
        return RegionStatus.NONE;
    }

    /// Receives the state of the other region, and returns that of this one. It is internal.
    @Post(RegionState.PATH)
    @RequiresRole(AccessRole.ADMIN)
    @Unaudited
    RegionState exchangeRegionState(Caller caller, @Body RegionState other)
            throws UnavailableException {
        caller.requireMember(FOR_OPERATORS);
        return feature().region().answer(other);
    }

    /// Stops or resumes the writes of this region for a planned switch. It is internal.
    @Post(HandoverRequest.PATH)
    @RequiresRole(AccessRole.ADMIN)
    RegionState handOverRegion(Caller caller, @Body HandoverRequest request)
            throws UnavailableException {
        caller.requireMember(FOR_OPERATORS);
        return feature().region().answer(request);
    }

    private RegionsFeature feature() {
        return features.get(RegionsFeature.class);
    }
}
