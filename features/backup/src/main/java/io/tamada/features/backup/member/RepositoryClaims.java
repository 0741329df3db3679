package io.tamada.features.backup.member;

import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.dependency.ClusterResource;
import java.util.Set;

/// Turns the claims of an operation on the first repository into those on either one.
public final class RepositoryClaims {

    private RepositoryClaims() {}

    /// Returns the claims of an operation that changes only this repository.
    public static ResourceClaims on(RepositoryNumber number) {
        return ResourceClaims.replacing(
                number == RepositoryNumber.FIRST
                        ? ClusterResource.REPOSITORY
                        : ClusterResource.SECOND_REPOSITORY);
    }

    /// A restore also keeps its claim on the first repository, by which every member recognizes it.
    public static PlanResult apply(RepositoryNumber number, PlanResult plan) {
        if (!(plan instanceof PlanResult.Planned(var steps, var claims, var warnings))
                || !claims.replaces().contains(ClusterResource.REPOSITORY)) {
            return plan;
        }
        ResourceClaims kept =
                claims.replaces().contains(ClusterResource.DATA)
                        ? claims
                        : new ResourceClaims(Set.of(), claims.needs(), claims.isRoutine());
        return new PlanResult.Planned(steps, kept.and(on(number)), warnings);
    }
}
