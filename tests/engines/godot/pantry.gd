# A project's class may have the name of a row.
class_name Jar
extends "check.gd"
## Uses each part of the addon with tests/engines/Pantry.cs.

var world := Pantry.new()
var lid := Pantry.Lid.new(true, 2.5, Pantry.Taste.SOUR, Vector3(1, -2, 3))
var heard := []


func run() -> void:
	add(world)
	world.call_failed.connect(func(reducer, _reason): heard.append(reducer))
	for part in [joining, rows, bad_arguments, inputs, spawners, services, seats, reports, saves, leaving]:
		heard.clear()
		await part.call()


func store(label: String, year: Variant = null) -> EgregoreAnswer:
	return await world.calls.store(label, -5, Pantry.Marks.LAST, lid, null, year, [1, 2], ["é"])


func joining() -> void:
	assert(world.me == null and world.tables.jars.rows().is_empty() and world.tables.jars.find("") == null)
	assert((await store("early")).error == "The player is not in a room.")
	world.server = "nonsense"
	world.join()
	assert("must be a URL" in await world.ended)
	world.server = server
	world.player_name = "Zoë"
	world.key_file = "res://player.key"
	world.room_options = Pantry.default_room_options()
	world.room_options.title = "Cellar"
	world.create_room(true)
	assert(world.status == Pantry.ConnectionStatus.JOINING)
	await world.joined
	assert(world.me.name == "Zoë" and world.name_of(world.self_id) == "Zoë")
	assert((await world.tables.players.inserted).default == 3)


func rows() -> void:
	var jars := world.tables.jars
	jars.inserted.connect(func(jar): heard.append(jar.label))
	jars.updated.connect(func(before, after): heard.append([before.year, after.year]))
	jars.deleted.connect(func(jar): heard.append("no " + jar.label))
	world.events.stored.connect(func(event): heard.append(event.taste))
	assert((await store("jam")).value == ["é", "jam"])
	await store("jam", 1999)
	assert(heard == ["jam", Pantry.Taste.SOUR, [null, 1999], Pantry.Taste.SOUR])
	var jam := jars.find("jam")
	assert(jam.owner == world.self_id and jam.marks == Pantry.Marks.LAST and jam.lids[1].at == lid.at)
	assert(world.queries.year_of("jam") == 1999)
	world.calls.eat("jam")
	assert(jars.rows().is_empty(), "The call is predicted.")
	await until(func(): return "no jam" in heard)


func bad_arguments() -> void:
	assert((await store("")).error == "A jar needs a label.")
	assert((await store("old", 1 << 40)).error == "1099511627776 does not fit the type int.")
	assert((await store("old", "long ago")).error == "long ago does not fit the type int.")
	assert(heard.count("store") == 3)
	# A null reference in the rules starts as a signal, which Godot must not take for a crash.
	Engine.print_error_messages = false
	var year: Variant = world.queries.year_of("nothing")
	Engine.print_error_messages = true
	assert(year == null)


func inputs() -> void:
	world.input.gear = 3
	world.input.push = 100
	await until(func(): return world.me.state.gear == 3 and world.me.position.x > 0)


func spawners() -> void:
	var jars := add_spawner("jars", Node2D.new())
	jars.position_field = "lid.at"
	jars.rotation_field = "weight"
	jars.unit_size = 10
	var ants := add_spawner("ants", Node3D.new())
	var players := add_spawner("players", Node.new())
	await store("honey")
	await process_frame
	var honey := jars.node_of(world.tables.jars.find("honey"))
	assert(honey.position == Vector2(10, -20) and honey.rotation == 0.5)
	assert(players.node_of(world.tables.players.rows()[0]), "Keys are compared by content.")
	var ant := ants.node_of(world.tables.ants.find(1))
	var start: float = ant.position.x
	await until(func(): return ant.position.x > start)
	assert('"label": "honey"' in str(world.tables.jars.find("honey")))
	await store("ketchup")
	await process_frame
	assert(jars.node_of(world.tables.jars.find("ketchup")).get_index() > honey.get_index())
	world.calls.eat("honey")
	assert(await jars.despawned == honey)


func add_spawner(table: String, model: Node) -> EgregoreSpawner:
	var spawner := EgregoreSpawner.new()
	spawner.table = table
	spawner.scene = PackedScene.new()
	spawner.scene.pack(model)
	model.free()
	root.add_child(spawner)
	return spawner


func services() -> void:
	assert(world.say("Hello"))
	assert(await world.said == [world.self_id, "Hello!"])
	assert(world.send_to_module("echo", [7]))
	assert(await world.module_message_received == ["echo", PackedByteArray([7])])
	assert(world.request_module("echo", [8]) == PackedByteArray([8, 8]))
	assert(await world.module_event_received == ["echo", PackedByteArray([8])])
	var board := world.open_leaderboard("cooks.stars")
	await until(func(): return board.read().own)
	assert(board.read().top[0].score == 4)
	var rooms := []
	while rooms.is_empty():
		await create_timer(0.5).timeout
		rooms = (await world.list_rooms()).value
	assert(rooms[0].name == world.current_room and rooms[0].listing.title == "Cellar")


func seats() -> void:
	var seat := world.add_seat("Sam")
	await seat.joined
	seat.input.gear = 5
	await until(func(): return world.players[1].state.gear == 5)
	await seat.calls.store("Sam's", 0, Pantry.Marks.NONE, lid, lid, null, [], [])
	assert(world.tables.jars.find("Sam's").owner == seat.id)
	seat.leave()
	await until(func(): return world.players.size() == 1)


func reports() -> void:
	var thief := add(Pantry.new())
	thief.room = world.current_room
	await until(func(): return thief.self_id and world.players.size() == 2)
	assert(world.report(thief.self_id, "Eats the jam."))
	thief.queue_free()
	await until(func(): return world.players.size() == 1)


func saves() -> void:
	assert((await world.calls.preserve()).ok)
	assert((await world.list_saves()).value[0].title == "Winter")
	var file := await world.download_save(1)
	world.room_options = null
	for begin in [world.load_slot.bind(1), world.load_file.bind(file.value)]:
		begin.call()
		await world.joined
		assert(world.tables.jars.find("Sam's"))


func leaving() -> void:
	world.join()
	await world.joined
	world.events.stored.connect(func(_event): world.leave())
	assert((await store("last")).may_have_run)
	assert(world.me == null and world.tables.jars.rows().is_empty())
	world.join()
	await world.joined
	world.calls.misbehave()
	assert("Out of my pantry." in await world.ended)
