package io.tamada.config;

import io.tamada.platform.settings.SettingBuilder;
import io.tamada.platform.settings.SettingCatalog;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The settings of one role under `postgresql.authentication`.
///
/// @param connectionParameters the parameters of libpq that are passed on as they are written,
///     including `sslmode`.
@SuppressWarnings("InvalidParam")
record LoginSchema(
        String role,
        SettingDefinition<String> username,
        SettingDefinition<String> password,
        SettingDefinition<String> sslMode,
        List<SettingDefinition<String>> connectionParameters,
        SettingDefinition<String> sslPassword) {

    private static final SettingType<String> SSL_MODES =
            SettingType.words("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

    /// @param purpose the description of the user name.
    static LoginSchema declare(SettingCatalog catalog, String role, String purpose) {
        var username = setting(catalog, role, "username", SettingType.NAME).describedAs(purpose);
        var password =
                setting(catalog, role, "password", SettingType.TEXT)
                        .secret()
                        .describedAs(
                                """
                                Specifies the password of this role. With `tamada.node`, an omitted
                                password is derived from the cluster secret.
                                """);
        var sslMode = setting(catalog, role, "sslmode", SSL_MODES).describedAs(passedOn("sslmode"));
        List<SettingDefinition<String>> parameters = new ArrayList<>(List.of(sslMode));
        for (String name :
                List.of(
                        "sslkey",
                        "sslcert",
                        "sslrootcert",
                        "sslcrl",
                        "sslcrldir",
                        "gssencmode",
                        "channel_binding",
                        "sslnegotiation")) {
            parameters.add(
                    setting(catalog, role, name, SettingType.NAME).describedAs(passedOn(name)));
        }
        var sslPassword =
                setting(catalog, role, "sslpassword", SettingType.TEXT)
                        .secret()
                        .describedAs(
                                """
                                Specifies the password that decrypts `sslkey`. It is not passed to
                                `pg_basebackup` and `pg_rewind`.
                                """);
        return new LoginSchema(
                role, username, password, sslMode, List.copyOf(parameters), sslPassword);
    }

    private static SettingBuilder<String> setting(
            SettingCatalog catalog, String role, String name, SettingType<String> type) {
        return catalog.declare("postgresql.authentication." + role + "." + name, type)
                .variable(("PATRONI_" + role + "_" + name).toUpperCase(Locale.ROOT));
    }

    private static String passedOn(String parameter) {
        return "Sets the libpq connection parameter `" + parameter + "` for this role.";
    }
}
