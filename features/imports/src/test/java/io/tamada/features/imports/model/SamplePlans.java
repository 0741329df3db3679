package io.tamada.features.imports.model;

import java.util.List;
import java.util.Map;

/// Plans for tests.
public final class SamplePlans {

    private SamplePlans() {}

    public static ImportPlan of(ImportMethod method) {
        return new ImportPlan(
                "tamada_import_0123abcd",
                "shop",
                method,
                "old:5432/shop",
                method != ImportMethod.FILE,
                1,
                0,
                0,
                1 << 30,
                2,
                List.of(),
                List.of("_heroku"),
                List.of(new SourceExtension("citext", "extensions")),
                new DatabaseLocale("UTF8", "C", "C", "c", "", ""),
                Map.of(),
                "public",
                "UTC",
                ImportRoles.NONE,
                FunctionPaths.ALL,
                Map.of());
    }
}
