/// The user's settings for this instance, in the form that the rest of the module reads. They are
/// created outside this module, from a configuration file or by a test.
@NullMarked
package io.tamada.postgres.settings;

import org.jspecify.annotations.NullMarked;
