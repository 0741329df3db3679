package io.tamada.features.operations.restart;

import io.tamada.core.member.Member;
import java.util.Map;

/// A request to the REST API of a member.
///
/// @param body the fields that Patroni and all releases of Tamada accept.
/// @param extensions the fields that only recent releases of Tamada accept.
record MemberCommand(
        Member member,
        String method,
        String path,
        Map<String, Object> body,
        Map<String, Object> extensions) {}
