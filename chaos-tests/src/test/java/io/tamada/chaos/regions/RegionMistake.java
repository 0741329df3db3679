package io.tamada.chaos.regions;

/// The mistakes that can be planted, to show that the invariants can fail.
enum RegionMistake {
    /// A region starts its primary without asking the other one.
    STARTS_WITHOUT_ASKING("RETURNING_REGION_WRITES", 10),

    /// Any member of a follower may be promoted after its leader has caught up.
    ANY_MEMBER_PROMOTED("COMMIT_LOST_WITHOUT_WARNING", 59),

    /// A primary ignores a later promotion for as long as etcd cannot store it.
    STOPS_ONLY_WITH_ETCD("REPLACED_PRIMARY_CONTINUES", 74);

    /// The kind of the violation that follows.
    final String symptom;

    /// A seed that has shown the mistake, and is tried first.
    final long seed;

    RegionMistake(String symptom, long seed) {
        this.seed = seed;
        this.symptom = symptom;
    }
}
