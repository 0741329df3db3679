package io.tamada.features.imports.model;

import java.util.regex.Pattern;

/// Recognizes what the providers of hosted PostgreSQL add to a database.
public final class ProviderObjects {

    /// Matches the roles with which the providers administer their servers.
    public static final String ROLES =
            "^(rdsadmin|supabase_[a-z_]*admin|pgbouncer|cloudsqladmin|alloydbadmin|azuresu|azure_superuser|cloud_admin|heroku_admin|_aiven)$";

    /// Heroku's schema belongs to an ordinary name of a superuser.
    public static final String HEROKU_SCHEMA = "_heroku";

    private static final Pattern EXTENSIONS =
            Pattern.compile(
                    "(aws|rds|apg|aurora|google|alloydb|azure|aiven|neon|supabase)(_.*)?|pg_graphql|pgsodium|supautils|pgaadauth");

    private ProviderObjects() {}

    public static boolean isExtension(String name) {
        return EXTENSIONS.matcher(name).matches();
    }
}
