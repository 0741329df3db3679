package io.tamada.haproxy;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Replaces the members in an existing `haproxy.cfg` that [HaproxyConfig] has generated. All other
/// lines stay as they are, including those that an operator has edited or added.
public final class HaproxyFile {

    private static final Pattern PROXY_SECTION =
            Pattern.compile("\\s*(backend|frontend|listen|defaults|peers|ring)(?:\\s+(\\S+))?.*");

    /// The group is the highest slot number that the line defines.
    private static final Pattern SLOT_LINE =
            Pattern.compile(
                    "\\s*(?:server\\s+%1$s|server-template\\s+%1$s\\s+(?:\\d+-)?)(\\d{1,4})\\s.*"
                            .formatted(ProxySlots.SERVER_PREFIX));

    /// Either a line that is kept, or the place of a backend's servers.
    private record Segment(String line, @Nullable ProxyBackend serversOf) {}

    private final List<Segment> parts;
    private final int capacity;

    private HaproxyFile(List<Segment> parts, int capacity) {
        this.parts = parts;
        this.capacity = capacity;
    }

    /// @throws IllegalArgumentException if the text lacks the generated backends.
    public static HaproxyFile parse(String text) {
        List<Segment> parts = new ArrayList<>();
        Set<ProxyBackend> found = EnumSet.noneOf(ProxyBackend.class);
        ProxyBackend backend = null;
        int capacity = 0;
        for (String line : text.lines().toList()) {
            Matcher section = PROXY_SECTION.matcher(line);
            if (section.matches()) {
                backend =
                        section.group(1).equals("backend")
                                ? ProxyBackend.labelled(String.valueOf(section.group(2)))
                                : null;
            }
            Matcher slot = SLOT_LINE.matcher(line);
            if (backend == null || !slot.matches()) {
                parts.add(new Segment(line, null));
                continue;
            }
            capacity = Math.max(capacity, Integer.parseInt(slot.group(1)));
            // The comment above a server names its member.
            if (parts.getLast().line().strip().startsWith("#")) {
                parts.removeLast();
            }
            if (found.add(backend)) {
                parts.add(new Segment("", backend));
            }
        }
        if (!found.contains(ProxyBackend.PRIMARY)) {
            throw new IllegalArgumentException(
                    "found no backend '%s' with servers named %s, %s and so on"
                            .formatted(
                                    ProxyBackend.PRIMARY.label(),
                                    ProxySlots.serverName(1),
                                    ProxySlots.serverName(2)));
        }
        return new HaproxyFile(parts, capacity);
    }

    /// The text of the file with these members. The number of slots never shrinks.
    public String withMembers(ProxySlots slots) {
        var text = new StringBuilder();
        for (Segment part : parts) {
            ProxyBackend backend = part.serversOf();
            text.append(
                    backend == null
                            ? part.line() + "\n"
                            : HaproxyConfig.servers(backend, slots, capacity, Set.of()));
        }
        return text.toString();
    }
}
