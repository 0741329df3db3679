package io.tamada.features.imports.check;

import java.util.regex.Pattern;

/// Recognizes what the providers of hosted PostgreSQL add to a database.
final class ProviderObjects {

    /// Matches the roles with which the providers administer their servers.
    static final String ROLES =
            "^(rdsadmin|supabase_[a-z_]*admin|pgbouncer|cloudsqladmin|alloydbadmin|azuresu|azure_superuser|cloud_admin|heroku_admin|_aiven)$";

    /// Heroku's schema belongs to an ordinary name of a superuser.
    static final String HEROKU_SCHEMA = "_heroku";

    private static final Pattern EXTENSIONS =
            Pattern.compile(
                    "(aws|rds|apg|aurora|google|alloydb|azure|aiven|neon|supabase)(_.*)?|pg_graphql|pgsodium|supautils|pgaadauth");

    private ProviderObjects() {}

    static boolean isExtension(String name) {
        return EXTENSIONS.matcher(name).matches();
    }
}
