package io.tamada.core.site;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.RecordedSites;
import io.tamada.core.cluster.SiteSettings;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Tells a leader which standbys would put a commit into a second site.
///
/// A site counts from the moment at which one of its members has been a synchronous standby or the
/// leader, and until those members have left. A site whose first member is still being cloned
/// therefore blocks no commit in strict mode, and a site that has failed is not forgotten.
public record SyncSites(RecordedSites recorded, SiteSettings settings) {

    public static final SyncSites NONE = new SyncSites(RecordedSites.NONE, SiteSettings.DEFAULTS);

    /// @param site the leader's own site.
    public static SyncSites of(
            MemberName leader, @Nullable String site, ClusterView view, SiteSettings settings) {
        SortedMap<String, String> holders = new TreeMap<>(view.status().sites().holders());
        SyncState sync = view.sync();
        Predicate<String> isListed = name -> sync != null && sync.standbys().contains(name);
        for (Member member : view.members()) {
            String name = member.name().value();
            boolean hasHeld = holders.remove(name) != null || isListed.test(name);
            if (hasHeld && member.site() != null && canHold(member, leader)) {
                holders.put(name, member.site());
            }
        }
        holders.compute(leader.value(), (_, _) -> site);
        holders.keySet().removeIf(view::hasLeft);

        // Containers may never return under their names, so one member stands for its site.
        Set<String> represented = new TreeSet<>();
        holders.forEach((name, itsSite) -> {
            if (view.member(name) != null) {
                represented.add(itsSite);
            }
        });
        holders.entrySet()
                .removeIf(it ->
                        view.member(it.getKey()) == null
                                && !isListed.test(it.getKey())
                                && represented.contains(it.getValue()));
        return new SyncSites(new RecordedSites(site, holders), settings);
    }

    /// A standby that is never promoted could not make its copy available, and a cascading one
    /// cannot confirm a commit.
    public static boolean canHold(Member member, MemberName leader) {
        MemberName upstream = member.tags().replicateFrom();
        return !member.tags().neverSynchronous()
                && !member.tags().neverLeads()
                && (upstream == null || upstream.equals(leader) || upstream.equals(member.name()));
    }

    /// Whether a commit that this standby has confirmed is known to be in a second site.
    public boolean isElsewhere(Member standby) {
        return !standby.tags().neverLeads() && isOther(standby.site());
    }

    /// The same for a standby in the `sync` key, whose own key may have expired.
    public boolean isElsewhere(String name) {
        return isOther(recorded.holders().get(name));
    }

    /// Whether commits are expected to reach a second site, even if none is reachable now.
    public boolean hasOtherSite() {
        return recorded.holders().values().stream().anyMatch(this::isOther);
    }

    private boolean isOther(@Nullable String site) {
        return settings.synchronous()
                && recorded.current() != null
                && site != null
                && !site.equals(recorded.current());
    }
}
