"""A package, so that its tests share one Docker engine."""
