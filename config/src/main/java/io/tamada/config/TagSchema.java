package io.tamada.config;

import io.tamada.platform.settings.SettingCatalog;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;

/// Declares the tags that have a meaning. The section `tags` may also contain tags of the user.
final class TagSchema {

    static final SettingCatalog CATALOG = new SettingCatalog(SettingScope.NODE);

    static final SettingDefinition<Boolean> NOFAILOVER =
            CATALOG.declare("tags.nofailover", SettingType.BOOLEAN)
                    .withDefault(false)
                    .describedAs(
                            """
                            Prevents this member from becoming the leader and from bootstrapping a
                            cluster.
                            """);

    static final SettingDefinition<Boolean> NOLOADBALANCE =
            CATALOG.declare("tags.noloadbalance", SettingType.BOOLEAN)
                    .withDefault(false)
                    .describedAs(
                            """
                            Makes `/replica` return 503, so that proxies route no reads to this
                            member.
                            """);

    static final SettingDefinition<Boolean> CLONEFROM =
            CATALOG.declare("tags.clonefrom", SettingType.BOOLEAN)
                    .withDefault(false)
                    .describedAs(
                            """
                            Offers this member as the source of base backups, to reduce the load on
                            the leader.
                            """);

    static final SettingDefinition<Boolean> NOSYNC =
            CATALOG.declare("tags.nosync", SettingType.BOOLEAN)
                    .withDefault(false)
                    .describedAs("Prevents this member from becoming a synchronous standby.");

    static final SettingDefinition<Boolean> NOSTREAM =
            CATALOG.declare("tags.nostream", SettingType.BOOLEAN)
                    .withDefault(false)
                    .describedAs(
                            """
                            Makes this member restore WAL from the archive with `restore_command`,
                            without streaming and without a replication slot.
                            """);

    static final SettingDefinition<Integer> FAILOVER_PRIORITY =
            CATALOG.declare("tags.failover_priority", SettingType.integerFrom(Integer.MIN_VALUE))
                    .withDefault(1)
                    .describedAs(
                            """
                            Among members with the same WAL position, the one with the highest
                            priority is promoted. A value of 0 or less means `nofailover`. If both
                            tags are set, `nofailover` takes precedence.
                            """);

    static final SettingDefinition<Integer> SYNC_PRIORITY =
            CATALOG.declare("tags.sync_priority", SettingType.integerFrom(Integer.MIN_VALUE))
                    .withDefault(1)
                    .describedAs(
                            """
                            Members with a higher priority are preferred as synchronous standbys. A
                            value of 0 or less means `nosync`. If both tags are set, `nosync` takes
                            precedence.
                            """);

    static final SettingDefinition<String> REPLICATEFROM =
            CATALOG.declare("tags.replicatefrom", SettingType.NAME)
                    .describedAs(
                            """
                            Names the member from which this standby streams. While that member is
                            not streaming itself, this standby streams from the leader.
                            """);

    private TagSchema() {}
}
