package io.tamada.dcs.codec;

import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.member.MemberName;
import io.tamada.dcs.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The value of the `tamada/leaders` key: a list of terms, the newest last. Only a term without a
/// leader or an epoch is left out; other missing fields are empty.
public final class LeaderTermsCodec {

    private LeaderTermsCodec() {}

    public static Bytes encode(List<LeaderTerm> terms) {
        ArrayNode json = DcsJson.array();
        for (LeaderTerm term : terms) {
            ObjectNode one = json.addObject();
            one.put("leader", term.leader().value());
            one.put("epoch", term.epoch());
            one.put("timeline", term.timeline());
            transition(one.putObject("began"), term.began());
            if (term.ended() != null) {
                transition(one.putObject("ended"), term.ended());
            }
        }
        return DcsJson.write(json);
    }

    private static void transition(ObjectNode json, LeaderTerm.Transition transition) {
        json.put("at", transition.at());
        json.put("rule", transition.rule());
        json.put("sentence", transition.message());
        if (!transition.because().isEmpty()) {
            json.put("because", transition.because());
        }
    }

    public static List<LeaderTerm> decode(Bytes value) {
        List<LeaderTerm> terms = new ArrayList<>();
        if (DcsJson.parse(value) instanceof ArrayNode list) {
            for (JsonNode one : list) {
                LeaderTerm term = term(one);
                if (term != null) {
                    terms.add(term);
                }
            }
        }
        return List.copyOf(terms);
    }

    private static @Nullable LeaderTerm term(JsonNode json) {
        String leader = DcsJson.scalar(json, "leader");
        Long epoch = DcsJson.longValue(json, "epoch");
        Long timeline = DcsJson.longValue(json, "timeline");
        LeaderTerm.Transition began = transition(json.path("began"));
        if (leader == null || leader.isEmpty() || leader.indexOf('/') >= 0 || epoch == null) {
            return null;
        }
        return new LeaderTerm(
                new MemberName(leader),
                epoch,
                timeline == null ? 0 : timeline.intValue(),
                began == null ? new LeaderTerm.Transition("", "", "", "") : began,
                transition(json.path("ended")));
    }

    private static LeaderTerm.@Nullable Transition transition(JsonNode json) {
        if (!json.isObject()) {
            return null;
        }
        return new LeaderTerm.Transition(
                json.path("at").asString(""),
                json.path("rule").asString(""),
                json.path("sentence").asString(""),
                json.path("because").asString(""));
    }
}
