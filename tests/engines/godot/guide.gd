extends "check.gd"
## Wins a round of the guide's game with the arrow keys, and then loses the server.


func run() -> void:
	var main: Node = load("res://main.tscn").instantiate()
	var world: CoinRush = main.get_node("World")
	world.server = server
	root.add_child(main)
	await until(func(): return world.me)
	await until(func():
		walk(main.get_node("Players").node_of(world.me), main.get_node("Coins").node_of(world.tables.coins.find(0)))
		return main.get_node("News").text == "Ada has won.")
	print("Ready to lose the server.")
	await until(func(): return world.status == CoinRush.ConnectionStatus.RECONNECTING)
	assert(world.tables.coins.rows().size() == 20)


func walk(player: Node2D, coin: Node2D) -> void:
	var tilt := player.position.direction_to(coin.position)
	Input.action_press("ui_left", -tilt.x)
	Input.action_press("ui_right", tilt.x)
	Input.action_press("ui_up", -tilt.y)
	Input.action_press("ui_down", tilt.y)
