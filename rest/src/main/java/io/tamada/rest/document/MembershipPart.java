package io.tamada.rest.document;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.membership.MembershipStep;
import io.tamada.core.membership.NodeRecord;
import java.io.IOException;

/// `membership`: which nodes belong together, which have a vote in etcd, and what this node has
/// last decided about that. Only there where the agent is a whole node.
public final class MembershipPart {

    private MembershipPart() {}

    static void write(JsonGenerator json, MembershipStatus status) throws IOException {
        json.writeObjectFieldStart("membership");
        MembershipStep last = status.last();
        if (last != null) {
            json.writeObjectFieldStart("rule");
            json.writeStringField("code", last.rule().code());
            json.writeStringField("sentence", last.rule().sentence());
            json.writeStringField("because", last.words());
            json.writeArrayFieldStart("evidence");
            for (String fact : last.evidence()) {
                json.writeString(fact);
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        if (status.address() != null) {
            json.writeStringField("address", status.address().host());
        }
        if (status.clusterId() != 0) {
            json.writeStringField("etcd_cluster", Long.toHexString(status.clusterId()));
        }
        json.writeArrayFieldStart("nodes");
        for (NodeRecord node : status.nodes()) {
            if (node.isReplacedIn(status.nodes())) {
                continue;
            }
            json.writeStartObject();
            json.writeStringField("id", node.id().value());
            json.writeStringField("name", node.name().value());
            json.writeStringField("host", node.address().host());
            json.writeStringField("etcd", role(status, node));
            json.writeBooleanField("leaves", node.leaves());
            json.writeNumberField("cannot_reach", unreachable(status, node));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    /// A record may still name a node that has left the cluster since.
    private static long unreachable(MembershipStatus status, NodeRecord node) {
        return node.unreachable().stream()
                .filter(lost -> status.nodes().stream().anyMatch(o -> o.id().equals(lost.id())))
                .count();
    }

    /// Of its member of etcd.
    private static String role(MembershipStatus status, NodeRecord node) {
        for (EtcdMember member : status.members()) {
            if (member.name().equals(node.id().value())) {
                return member.learner() ? "learner" : "voter";
            }
        }
        return "client";
    }

    /// While there is no view of the cluster yet: why, as far as that is a matter of membership.
    public static byte[] beginning(String error, MembershipStatus status) {
        return Json.bytes(
                json -> {
                    json.writeStartObject();
                    json.writeStringField("error", error);
                    write(json, status);
                    json.writeEndObject();
                });
    }
}
