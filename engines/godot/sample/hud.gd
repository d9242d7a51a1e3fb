extends Label
## Shows the connection's status, the clock and the results.

const TICKS_PER_SECOND = 30.0

var end_reason := ""

@onready var world: Scramble = %World


func _ready() -> void:
	world.ended.connect(func(reason: String) -> void: end_reason = reason)


func _process(_delta: float) -> void:
	match world.status:
		Scramble.ConnectionStatus.OFFLINE:
			text = "Cannot play: %s\nPress Enter or Start to try again." % end_reason
		Scramble.ConnectionStatus.JOINING:
			text = "Finding racers…"
		Scramble.ConnectionStatus.RECONNECTING:
			text = "Reconnecting…"
		Scramble.ConnectionStatus.LIVE:
			var race := world.tables.races.find(0)
			text = "Room %s · direct links: %d\n%s" % [world.current_room, world.direct_links, describe(race)]


func describe(race: Scramble.Race) -> String:
	if not race or race.phase == Scramble.Phase.LOBBY:
		return "Run: WASD or stick · Jump: Space or A · Shove: E or X\nPress Enter or Start to race."
	var seconds := ceili(race.ticks_left / TICKS_PER_SECOND)
	if race.phase == Scramble.Phase.COUNTDOWN:
		return "Round %d starts in %d" % [race.round + 1, seconds]
	if race.phase == Scramble.Phase.RUNNING:
		return "%d seconds left" % seconds
	return standings()


func standings() -> String:
	var racers := world.tables.racers.rows()
	racers.sort_custom(func(a: Scramble.Racer, b: Scramble.Racer) -> bool: return a.points > b.points)
	var lines := PackedStringArray()
	for racer in racers:
		lines.append("%s: %d" % [world.name_of(racer.player), racer.points])
	return "\n".join(lines)
