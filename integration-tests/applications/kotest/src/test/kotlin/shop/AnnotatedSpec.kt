package shop

import io.kotest.core.spec.style.FunSpec
import io.miniredis.junit.MiniRedisTest

/** Must fail the run. */
@MiniRedisTest
class AnnotatedSpec : FunSpec({ test("would pass without a server") {} })
