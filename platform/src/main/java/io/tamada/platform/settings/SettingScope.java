package io.tamada.platform.settings;

/// Where a setting is written.
public enum SettingScope {
    /// In the configuration file of one node.
    NODE,
    /// In the dynamic configuration, which is stored in etcd and applies to all members.
    CLUSTER
}
