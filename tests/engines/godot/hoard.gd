extends "check.gd"
## Copies the chests of tests/games/Hoard to another shelf.


func run() -> void:
	var world: Hoard = add(Hoard.new())
	await world.joined
	for slot in 12:
		var chest := world.tables.chests.find("top", slot) if slot % 2 else world.queries.peek("top", slot)
		chest.shelf = "copy"
		var answer := await world.calls.put(chest)
		assert(answer.ok, answer.error)
		assert(answer.value.chest.slot == slot)
