"""All rows of the growth table, in its order."""

from growth import connections, console, coordinators, grader, logs, schemas

ROWS = [
    *coordinators.ROWS,
    *connections.ROWS,
    *logs.ROWS,
    *grader.ROWS,
    *console.ROWS,
    *schemas.ROWS,
]
