/// The types that a controller of any module uses: access rules, the caller, problem documents and
/// the JSON mapper. `docs/reference/rest-conventions.md` describes the conventions that they
/// implement.
@NullMarked
package io.tamada.rest.api;

import org.jspecify.annotations.NullMarked;
