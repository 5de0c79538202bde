"""A thread for each item: the work is mostly waiting for a broker."""

from concurrent.futures import ThreadPoolExecutor


def in_parallel(function, items, threads=None):
    """The futures, all of them done."""
    with ThreadPoolExecutor(threads or max(len(items), 1)) as pool:
        return [pool.submit(function, item) for item in items]


def for_each(function, items, threads=None):
    return [future.result() for future in in_parallel(function, items, threads)]
