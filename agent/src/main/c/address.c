/*
 * tamada-address
 *
 * Adds and removes the virtual IP address of a cluster on behalf of the unprivileged agent. It
 * answers each line of its standard input with one line, which begins with "ok" or "error":
 *
 *   check ADDRESS/PREFIX          whether this machine could hold the address
 *   probe ADDRESS/PREFIX          "ok used" if another machine answers for it, or "ok free"
 *   hold ADDRESS/PREFIX SECONDS   adds or renews it with this lifetime, and announces it
 *   release ADDRESS/PREFIX
 *
 * The requests are not trusted. The address must be in the subnet of an Ethernet interface, and no
 * other machine may answer for it. An address with a longer lifetime than this program gives is
 * never changed.
 *
 * PREFIX only selects the interface. The address is added with the prefix length 32, so that the
 * kernel never makes it the source of this machine's own connections to the subnet.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <grp.h>
#include <linux/capability.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define MAX_LIFETIME_SECONDS 30
#define PROBES 2
#define PROBE_MILLIS 60
#define NOBODY 65534

/* A new holder announces itself at every renewal for a while, and afterward only now and then. */
#define EAGER_MILLIS 5000
#define ANNOUNCEMENT_MILLIS 10000

struct place {
    struct in_addr address;
    unsigned prefix;
    int interface;
    unsigned char hardware[ETH_ALEN];
    int has_link;
    /* An earlier release has used the subnet's prefix length, so there can be two entries. */
    int entries;
};

static long long now_millis(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* Keeps only the two capabilities that the work needs. */
static int drop_root(void)
{
    struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
    unsigned wanted = 1u << CAP_NET_ADMIN | 1u << CAP_NET_RAW;
    struct __user_cap_data_struct sets[2] = {{wanted, wanted, 0}, {0, 0, 0}};
    return geteuid() != 0
           || (prctl(PR_SET_KEEPCAPS, 1) == 0 && setgroups(0, NULL) == 0 && setgid(NOBODY) == 0
               && setuid(NOBODY) == 0 && syscall(SYS_capset, &header, sets) == 0);
}

/* Notes one address of this machine. Returns an error, or NULL. */
static const char *consider(struct nlmsghdr *message, struct place *place)
{
    struct ifaddrmsg *entry = NLMSG_DATA(message);
    size_t left = IFA_PAYLOAD(message);
    struct in_addr local = {0};
    unsigned lifetime = ~0u;
    for (struct rtattr *field = IFA_RTA(entry); left >= sizeof *field && field->rta_len <= left;
         left -= RTA_ALIGN(field->rta_len), field = (void *) ((char *) field + RTA_ALIGN(field->rta_len))) {
        if (field->rta_type == IFA_LOCAL) {
            memcpy(&local, RTA_DATA(field), sizeof local);
        } else if (field->rta_type == IFA_CACHEINFO) {
            lifetime = ((struct ifa_cacheinfo *) RTA_DATA(field))->ifa_valid;
        }
    }
    if (local.s_addr == place->address.s_addr) {
        place->entries++;
        return lifetime > MAX_LIFETIME_SECONDS ? "it is a permanent address of this machine" : NULL;
    }
    if (entry->ifa_prefixlen == 0 || entry->ifa_prefixlen > 30 || entry->ifa_scope != RT_SCOPE_UNIVERSE) {
        return NULL;
    }
    uint32_t hosts = htonl(~0u >> entry->ifa_prefixlen);
    uint32_t host = place->address.s_addr & hosts;
    if ((local.s_addr & ~hosts) == (place->address.s_addr & ~hosts) && host != 0 && host != hosts
        && (place->prefix == entry->ifa_prefixlen || place->prefix == 32) && place->interface == 0) {
        place->interface = (int) entry->ifa_index;
    }
    return NULL;
}

/* Sends a request to the kernel, and reads all of its response. Returns an error, or NULL. */
static const char *ask_kernel(struct nlmsghdr *request, struct place *place)
{
    static union {
        struct nlmsghdr header;
        char bytes[32768];
    } buffer;
    const char *problem = NULL;
    int kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    int is_done = kernel < 0 || send(kernel, request, request->nlmsg_len, 0) < 0;
    int failure = is_done ? errno : 0;
    while (!is_done) {
        ssize_t left = recv(kernel, &buffer, sizeof buffer, 0);
        if (left <= 0) {
            failure = left < 0 ? errno : EIO;
            break;
        }
        for (struct nlmsghdr *message = &buffer.header; left > 0;
             left -= NLMSG_ALIGN(message->nlmsg_len),
             message = (void *) ((char *) message + NLMSG_ALIGN(message->nlmsg_len))) {
            if (message->nlmsg_type == RTM_NEWADDR) {
                problem = problem != NULL ? problem : consider(message, place);
            } else {
                is_done = 1;
                failure = message->nlmsg_type == NLMSG_ERROR ? -((struct nlmsgerr *) NLMSG_DATA(message))->error : 0;
            }
        }
    }
    if (kernel >= 0) {
        close(kernel);
    }
    return failure != 0 ? strerror(failure) : problem;
}

static const char *find_interface(struct place *place)
{
    struct {
        struct nlmsghdr header;
        struct ifaddrmsg entry;
    } request = {{sizeof request, RTM_GETADDR, NLM_F_REQUEST | NLM_F_DUMP, 0, 0}, {.ifa_family = AF_INET}};
    const char *problem = ask_kernel(&request.header, place);
    if (problem != NULL || place->interface == 0) {
        return problem != NULL ? problem : "no interface of this machine has its subnet and prefix length";
    }
    struct ifreq link = {0};
    int any = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    int is_ethernet = if_indextoname((unsigned) place->interface, link.ifr_name) != NULL
                      && ioctl(any, SIOCGIFHWADDR, &link) == 0 && link.ifr_hwaddr.sa_family == ARPHRD_ETHER;
    memcpy(place->hardware, link.ifr_hwaddr.sa_data, ETH_ALEN);
    place->has_link = ioctl(any, SIOCGIFFLAGS, &link) == 0 && (link.ifr_flags & IFF_RUNNING) != 0;
    close(any);
    return is_ethernet ? NULL : "the interface in its subnet does not use ARP";
}

/* A lifetime of zero removes the address. */
static const char *change(struct place *place, unsigned lifetime)
{
    struct {
        struct nlmsghdr header;
        struct ifaddrmsg entry;
        struct rtattr local_field;
        struct in_addr local;
        struct rtattr lifetime_field;
        struct ifa_cacheinfo lifetimes;
    } request = {
        {sizeof request, lifetime == 0 ? RTM_DELADDR : RTM_NEWADDR,
         lifetime == 0 ? NLM_F_REQUEST | NLM_F_ACK : NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE, 0, 0},
        {.ifa_family = AF_INET, .ifa_prefixlen = 32, .ifa_index = (unsigned) place->interface},
        {RTA_LENGTH(sizeof(struct in_addr)), IFA_LOCAL},
        place->address,
        {RTA_LENGTH(sizeof(struct ifa_cacheinfo)), IFA_CACHEINFO},
        {.ifa_prefered = lifetime, .ifa_valid = lifetime}};
    return ask_kernel(&request.header, place);
}

/* Broadcasts a question for the address. With the address as its sender, that is an announcement. */
static int broadcast(int link, const struct place *place, struct in_addr sender)
{
    struct sockaddr_ll everybody = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ARP),
                                    .sll_ifindex = place->interface, .sll_halen = ETH_ALEN};
    struct ether_arp packet = {.ea_hdr = {htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, sizeof sender, htons(ARPOP_REQUEST)}};
    memset(everybody.sll_addr, 0xff, ETH_ALEN);
    memcpy(packet.arp_sha, place->hardware, ETH_ALEN);
    memcpy(packet.arp_spa, &sender, sizeof sender);
    memcpy(packet.arp_tpa, &place->address, sizeof sender);
    return sendto(link, &packet, sizeof packet, 0, (struct sockaddr *) &everybody, sizeof everybody) > 0;
}

/* Returns 1 if another machine answers for the address, 0 if none does, and -1 after an error. */
static int is_used(int link, const struct place *place)
{
    struct ether_arp packet;
    while (recv(link, &packet, sizeof packet, MSG_DONTWAIT) >= 0) {
        /* Earlier packets are outdated. */
    }
    for (int probe = 0; probe < PROBES; probe++) {
        if (!broadcast(link, place, (struct in_addr) {0})) {
            return -1;
        }
        struct pollfd polled = {link, POLLIN, 0};
        for (long long end = now_millis() + PROBE_MILLIS, left = PROBE_MILLIS; left > 0; left = end - now_millis()) {
            if (poll(&polled, 1, (int) left) > 0 && recv(link, &packet, sizeof packet, 0) == sizeof packet
                && memcmp(packet.arp_spa, &place->address, sizeof packet.arp_spa) == 0
                && memcmp(packet.arp_sha, place->hardware, ETH_ALEN) != 0) {
                return 1;
            }
        }
    }
    return 0;
}

static const char *hold(int link, struct place *place, unsigned lifetime)
{
    static long long added_at;
    static long long announced_at;
    int used = place->entries > 0 ? 0 : is_used(link, place);
    if (used != 0) {
        return used > 0 ? "another machine answers for it" : strerror(errno);
    }
    const char *problem = change(place, lifetime);
    long long now = now_millis();
    added_at = place->entries > 0 ? added_at : now;
    if (problem == NULL && (now - added_at < EAGER_MILLIS || now - announced_at >= ANNOUNCEMENT_MILLIS)) {
        announced_at = now;
        return broadcast(link, place, place->address) ? NULL : strerror(errno);
    }
    return problem;
}

/* Returns an error, or NULL. */
static const char *serve(const char *line, const char **detail)
{
    static int link = -1;
    char verb[8];
    char address[16];
    unsigned lifetime = 0;
    struct place place = {0};
    if (sscanf(line, "%7s %15[0-9.]/%2u %2u", verb, address, &place.prefix, &lifetime) < 3
        || inet_pton(AF_INET, address, &place.address) != 1 || lifetime > MAX_LIFETIME_SECONDS) {
        return "the request is not valid";
    }
    const char *problem = find_interface(&place);
    if (problem != NULL) {
        return problem;
    }
    /* Closing such a socket takes the kernel tens of milliseconds, so it stays open. */
    link = link >= 0 ? link : socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, htons(ETH_P_ARP));
    if (link < 0) {
        return strerror(errno);
    } else if (strcmp(verb, "probe") == 0) {
        int used = is_used(link, &place);
        *detail = used > 0 ? " used" : " free";
        return used < 0 ? strerror(errno) : NULL;
    } else if (strcmp(verb, "hold") == 0 && lifetime > 0) {
        return hold(link, &place, lifetime);
    } else if (strcmp(verb, "release") == 0) {
        for (; problem == NULL && place.entries > 0; place.entries--) {
            problem = change(&place, 0);
        }
        return problem;
    } else if (strcmp(verb, "check") == 0) {
        return place.has_link ? NULL : "the link of the interface in its subnet is down";
    }
    return "the request is not valid";
}

int main(void)
{
    /* Signals from a terminal are meant for the agent, which still has to release the address. */
    setsid();
    int is_confined = drop_root();
    char line[64];
    while (fgets(line, sizeof line, stdin) != NULL) {
        const char *detail = "";
        const char *problem = is_confined ? serve(line, &detail) : "the capabilities CAP_NET_ADMIN and CAP_NET_RAW are missing";
        if (problem == NULL) {
            printf("ok%s\n", detail);
        } else {
            printf("error %s\n", problem);
        }
        fflush(stdout);
    }
    return 0;
}
