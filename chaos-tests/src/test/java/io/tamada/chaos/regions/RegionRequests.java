package io.tamada.chaos.regions;

import io.tamada.core.member.Member;
import io.tamada.features.api.MemberClient;
import io.tamada.features.regions.link.HandoverRequest;
import io.tamada.features.regions.link.RegionState;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests.WebResult;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import io.tamada.rest.document.HistoryDocument;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/// Carries the REST requests of one node. A few requests arrive after their timeout, and a few lose
/// their responses.
record RegionRequests(RegionWorld world, RegionNode sender)
        implements MemberClient.MemberTransport {

    private static final WebResult TIMEOUT = new WebResult.NoResponse("timeout");

    @Override
    public List<WebResult> send(List<Member> members, PeerRequest request, Duration timeout) {
        RegionThread thread = Objects.requireNonNull(world.running);
        List<WebResult> results = new ArrayList<>(Collections.nCopies(members.size(), TIMEOUT));
        Duration delay = world.upTo(80);
        for (int i = 0; i < members.size(); i++) {
            int index = i;
            RegionNode receiver = world.node(URI.create(members.get(i).apiUrl()).getHost());
            boolean isLate = world.isLossy && world.random.nextInt(10) == 0;
            if (world.connects(sender, receiver)) {
                world.after(
                        isLate ? timeout.plus(world.upTo(15_000)) : delay,
                        () -> {
                            WebResult response = respond(receiver, request);
                            if (!isLate
                                    && world.connects(sender, receiver)
                                    && !(world.isLossy && world.random.nextInt(10) == 0)) {
                                results.set(index, response);
                            }
                        });
            }
        }
        thread.pass(delay.multipliedBy(2));
        if (results.contains(TIMEOUT)) {
            thread.pass(timeout);
        }
        return results;
    }

    private static WebResult respond(RegionNode receiver, PeerRequest request) {
        RegionAgent agent = receiver.agent;
        RegionFeatures features = receiver.features();
        if (agent == null) {
            return TIMEOUT;
        } else if ("/primary".equals(request.path())) {
            return new WebResult.Responded(agent.isPrimary() ? 200 : 503, "{}");
        }
        try {
            if (features == null) {
                throw new UnavailableException("The feature is not running yet.");
            } else if ("/history".equals(request.path())) {
                return ok(HistoryDocument.of(features.lastView().history()));
            }
            JsonNode body = ApiJson.parse(Objects.requireNonNull(request.body()));
            return ok(
                    HandoverRequest.PATH.equals(request.path())
                            ? features.region.answer(
                                    ApiJson.MAPPER.convertValue(body, HandoverRequest.class))
                            : features.region.answer(
                                    ApiJson.MAPPER.convertValue(body, RegionState.class)));
        } catch (UnavailableException failure) {
            return refusal(ProblemException.unavailable(failure.getMessage()));
        } catch (ProblemException failure) {
            return refusal(failure);
        }
    }

    private static WebResult ok(Object document) {
        return new WebResult.Responded(200, ApiJson.text(document));
    }

    private static WebResult refusal(ProblemException failure) {
        return new WebResult.Responded(failure.problem().status(), ApiJson.text(failure.problem()));
    }
}
