package io.tamada.features.topology.plan;

import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingValues;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The monthly cost of a cluster, at the prices in `tamada.prices`.
public record MonthlyCost(String currency, BigDecimal total, List<CostItem> items) {

    private static final long GIGABYTE = 1L << 30;

    /// @param amount the price of the whole quantity.
    public record CostItem(String name, long quantity, BigDecimal amount) {}

    /// Returns null if no price is configured.
    ///
    /// @param dataBytes the size of the data on one node.
    public static @Nullable MonthlyCost of(Footprint footprint, long dataBytes) {
        SettingValues values = ClusterConfigCodec.values(footprint.config());
        int nodes = footprint.nodes().size();
        List<CostItem> items = new ArrayList<>();
        add(items, "PostgreSQL node", nodes, values.find(TopologySettings.NODE_PRICE));
        add(
                items,
                "Witness",
                footprint.witnesses().size(),
                values.find(TopologySettings.WITNESS_PRICE));
        add(
                items,
                "Voting etcd member",
                footprint.voters(),
                values.find(TopologySettings.ETCD_PRICE));
        add(
                items,
                "PgBouncer",
                footprint.poolers().size(),
                values.find(TopologySettings.POOLER_PRICE));
        add(
                items,
                "HAProxy",
                footprint.proxies().size(),
                values.find(TopologySettings.PROXY_PRICE));
        add(
                items,
                "Gigabyte of storage",
                nodes * Math.ceilDiv(dataBytes, GIGABYTE),
                values.find(TopologySettings.STORAGE_PRICE));
        return items.isEmpty()
                ? null
                : new MonthlyCost(
                        values.get(TopologySettings.CURRENCY),
                        items.stream()
                                .map(CostItem::amount)
                                .reduce(BigDecimal.ZERO, BigDecimal::add),
                        items.stream().filter(item -> item.quantity() > 0).toList());
    }

    private static void add(
            List<CostItem> items, String name, long quantity, @Nullable String price) {
        if (price != null) {
            BigDecimal amount = new BigDecimal(price).multiply(BigDecimal.valueOf(quantity));
            items.add(new CostItem(name, quantity, amount.setScale(2, RoundingMode.HALF_UP)));
        }
    }
}
