extends "check.gd"
## Prints why the server refuses the addon.


func run() -> void:
	var world := add(load("res://addons/egregore/game.gd").new())
	print(await world.ended)
	assert(world.status == EgregoreConnection.ConnectionStatus.OFFLINE)
