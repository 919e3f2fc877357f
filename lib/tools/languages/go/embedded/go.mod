// This module is only for editors, and for `deno task verify lint-languages`.
module embedded

go 1.21

require github.com/jepsen-io/maelstrom/demo/go v0.0.0

replace github.com/jepsen-io/maelstrom/demo/go => ../../../../../tests/fixtures/leaks/go/library
