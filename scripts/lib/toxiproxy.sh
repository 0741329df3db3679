# shellcheck shell=sh
# Provides a way to disturb the network between the nodes of a test and etcd. Requires tools.sh and result.sh.

toxiproxy_image=shopify/toxiproxy:2.1.4

has_toxiproxy_image() { docker image ls --format '{{.Repository}}' 2>/dev/null | grep -q 'shopify/toxiproxy$'; }

# The tests use toxiproxy-server from PATH, or else Toxiproxy's image, or else iptables.
provide_network_faults() {
    if has toxiproxy-server || has_toxiproxy_image; then return 0; fi
    if docker info >/dev/null 2>&1 && timeout 30 docker pull --quiet $toxiproxy_image >/dev/null 2>&1; then return 0; fi
    is_installed iptables || try_to_install iptables
    if is_installed iptables; then
        note "used iptables, because neither toxiproxy-server nor the image $toxiproxy_image is available"
    else
        note_skipped "the network faults, because neither Toxiproxy nor iptables is available"
    fi
}
