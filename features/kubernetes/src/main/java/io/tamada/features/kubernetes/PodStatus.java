package io.tamada.features.kubernetes;

/// The state of one pod.
///
/// @param reason why the pod is not ready; empty if it is.
/// @param draining whether the pod is about to stop.
/// @param primaries the number of primaries that the pod's HAProxy reaches.
/// @param standbys the number of standbys that the pod's HAProxy reaches.
record PodStatus(boolean ready, String reason, boolean draining, int primaries, int standbys) {

    static final String PATH = "/v1/pod";
}
