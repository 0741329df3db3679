package io.tamada.cli.doctor;

import io.tamada.command.MemberApi;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.ConfiguredRole;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.platform.settings.ClusterSettings;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/// Finds the members that ignore the settings by role. Such a member admits clients by the general
/// `pg_hba`, whatever its role is.
final class RoleSettingsCheck {

    private static final String SCHEMA_PATH = "/v1/config/schema";

    private RoleSettingsCheck() {}

    static void run(Diagnosis diagnosis, ClusterView view, MemberApi api) {
        report(diagnosis, view, member -> ignores(api.get(member, SCHEMA_PATH)));
    }

    /// An unreachable member is reported by another check.
    private static boolean ignores(MemberApi.MemberApiResponse schema) {
        JsonNode json = schema.isSuccess() ? schema.json() : null;
        String key = ConfiguredRole.PRIMARY.keyOf(ClusterSettings.PG_HBA.key());
        return json == null
                ? schema.status() == 404
                : !json.findValuesAsString("key").contains(key);
    }

    /// @param isEarlierRelease tells whether the Tamada agent of a member lacks these settings.
    static void report(Diagnosis diagnosis, ClusterView view, Predicate<Member> isEarlierRelease) {
        ClusterConfig config = view.config();
        if (config == null || !config.postgres().byRole().isUsed()) {
            return;
        }
        for (Member member : view.members()) {
            if (member.isTamada() && isEarlierRelease.test(member)) {
                diagnosis.fail(
                        member.name() + " settings by role",
                        "its release of Tamada ignores pg_hba_primary and the other settings by role",
                        "update Tamada on that member");
            } else if (!member.isTamada() && member.version().matches("([0-3]|4\\.[01])(\\..*)?")) {
                diagnosis.fail(
                        member.name() + " settings by role",
                        "Patroni %s ignores pg_hba_primary and the other settings by role"
                                .formatted(member.version()),
                        "migrate that member to Tamada, or update it to Patroni 4.2");
            }
        }
    }
}
