package io.tamada.features.upgrade;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The output of `tamada upgrade`, which names the keeper only if the former data can still exist.
record KeptDataReport(UpgradeStatus status, String text) {

    static KeptDataReport read(String cluster, ClusterView view, ApiClient api) {
        return of(
                cluster,
                view,
                member ->
                        api.get(
                                                member,
                                                MemberUpgradeReport.PATH + "?to=0",
                                                MemberUpgradeReport.class)
                                        instanceof ApiResult.Succeeded(var report)
                                ? report
                                : null);
    }

    /// @param reports returns null for a member that does not respond.
    static KeptDataReport of(
            String cluster,
            ClusterView view,
            Function<Member, @Nullable MemberUpgradeReport> reports) {
        UpgradeStatus status = UpgradeStatus.of(cluster, view);
        VersionChange change = view.versionChange();
        MemberName keeper = change == null ? null : change.keeper();
        if (change == null || keeper == null || status.changeover() != null) {
            return new KeptDataReport(status, status.text());
        }
        Member member = view.member(keeper);
        MemberUpgradeReport report = member == null ? null : reports.apply(member);
        UpgradeStatus withoutKeeper =
                UpgradeStatus.of(cluster, view.withVersionChange(change.withKeeper(null)));
        String former = change.formerSystem().value();
        boolean hasLeft = view.hasLeft(keeper.value());
        if (report == null && !hasLeft) {
            return new KeptDataReport(
                    status,
                    withoutKeeper.text()
                            + "%s, which has the data of PostgreSQL %d, is not responding. That data is unavailable until it returns. If %1$s is lost, run tamada upgrade confirm, and then tamada node remove %1$s.\n"
                                    .formatted(keeper, change.formerMajor()));
        } else if (report != null
                && (report.keptSystems().contains(former)
                        || former.equals(report.system())
                        // The data directory is unusable while the data is being moved.
                        || report.system() == null)) {
            return new KeptDataReport(status, status.text());
        }
        return new KeptDataReport(
                withoutKeeper,
                withoutKeeper.text()
                        + "The cluster cannot return to PostgreSQL %d, because %s %s. Run tamada upgrade confirm.\n"
                                .formatted(
                                        change.formerMajor(),
                                        keeper,
                                        hasLeft
                                                ? "has left the cluster with that data"
                                                : "no longer has that data"));
    }
}
