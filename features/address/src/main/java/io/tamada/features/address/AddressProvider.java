package io.tamada.features.address;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.UnmanageSurvey;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.util.List;

/// Declares the feature that keeps the virtual IP address.
public final class AddressProvider implements FeatureProvider {

    static final String NAME = "address";

    static final SettingDefinition<String> PREFERRED_NODE =
            SettingDefinition.cluster("tamada.virtual_ip_node", SettingType.NAME)
                    .describedAs(
                            """
                            Names the member that holds the [virtual IP address](../how-to/one-address.md#which-node-holds-it)
                            whenever it can. Moving the address closes the connections to it.
                            """);

    static final SettingDefinition<String> COMMAND =
            SettingDefinition.node("tamada.virtual_ip_command", SettingType.TEXT)
                    .needsRestart()
                    .describedAs(
                            """
                            Specifies a command that [moves the virtual IP address](../how-to/one-address.md#networks-without-arp)
                            in a network that ignores ARP. It gets the arguments `acquire` or `release`, and the address.
                            """);

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Feature create(FeatureContext context) {
        return new AddressFeature(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(PREFERRED_NODE, COMMAND);
    }

    @Override
    public void checkUnmanage(UnmanageSurvey survey) {
        if (survey.agent().values().find(COMMAND) != null) {
            survey.addAddressCommand();
        }
    }
}
