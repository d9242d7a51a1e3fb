extends "check.gd"
## Plays the sample for a minute against Ada: half with the keyboard, and half with a gamepad.

const HALF_MS = 30_000

var race: Node
var world: Scramble
var own_places := {}
var adas_places := {}
var obstacles_poses := {}


func run() -> void:
	# Without a graphics card, drawing each frame would starve the browser.
	RenderingServer.render_loop_enabled = false
	race = load("res://race.tscn").instantiate()
	root.add_child(race)
	world = race.world
	await until(func(): return world.me)
	print("Room: ", world.current_room)
	await until(func(): return world.direct_links == 1 and ada())
	print("Linked.")
	press_key(KEY_ENTER, true)
	await until(func(): return world.tables.races.find(0).phase == Scramble.Phase.RUNNING)
	create_timer(1.5).timeout.connect(take_picture)

	press_key(KEY_W, true)
	await play(func(is_down): press_key(KEY_SPACE, is_down))
	press_key(KEY_W, false)
	press_key(KEY_SPACE, false)
	var stick := InputEventJoypadMotion.new()
	stick.axis = JOY_AXIS_LEFT_Y
	stick.axis_value = -1
	Input.parse_input_event(stick)
	await play(press_a)
	assert(own_places.size() > 5 and adas_places.size() > 5 and obstacles_poses.size() > 5)


func play(jump: Callable) -> void:
	var end_ms := world.time_ms + HALF_MS
	var inputs := {}
	while world.time_ms < end_ms:
		jump.call(int(world.time_ms / 500) % 2 == 0)
		await process_frame
		assert(world.status == Scramble.ConnectionStatus.LIVE, "The status is %d." % world.status)
		assert(world.direct_links == 1, "The link has closed.")
		own_places[roundi(race.get_node("Beans").node_of(world.me).position.z)] = true
		adas_places[roundi(race.get_node("Beans").node_of(ada()).position.z)] = true
		obstacles_poses[race.get_node("Obstacles").node_of(world.tables.obstacles.rows()[0]).transform] = true
		inputs[[world.me.input.y, world.me.input.buttons]] = true
	assert([-127, 0] in inputs and [-127, 1] in inputs)


func ada() -> Scramble.GamePlayer:
	return world.players.filter(func(player): return player.name == "Ada").pop_front()


func press_key(key: Key, is_down: bool) -> void:
	var event := InputEventKey.new()
	event.physical_keycode = key
	event.pressed = is_down
	Input.parse_input_event(event)


func press_a(is_down: bool) -> void:
	var event := InputEventJoypadButton.new()
	event.button_index = JOY_BUTTON_A
	event.pressed = is_down
	Input.parse_input_event(event)


func take_picture() -> void:
	RenderingServer.force_draw()
	if OS.has_environment("EGREGORE_PICTURES"):
		root.get_texture().get_image().save_png(OS.get_environment("EGREGORE_PICTURES").path_join("godot-scramble.png"))
