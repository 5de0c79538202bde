"""All rows of the growth table, in its order."""

from growth import classroom, connections, console, coordinators, grader, logs, schemas

ROWS = [
    *coordinators.ROWS,
    *connections.ROWS,
    *logs.ROWS,
    *grader.ROWS,
    *classroom.ROWS,
    *console.ROWS,
    *schemas.ROWS,
]
